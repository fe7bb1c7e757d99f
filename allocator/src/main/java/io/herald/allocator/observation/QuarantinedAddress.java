package io.herald.allocator.observation;

import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.allocator.allocation.Occupant;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What is known of the other host that uses one address. The host counts as gone when an interface
 * that has heard it before reports silence in two rounds of probes in a row. The silence of any
 * other interface means nothing, because it may be on another segment. Not thread-safe.
 */
final class QuarantinedAddress {

  /** The pause before the next round after the host has answered. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** A round without a result ends after this time. A later report of silence is ignored. */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(6);

  /** The messages keep a MAC address for this long, so that alternating ones cause no writes. */
  private static final Duration MAC_LIFETIME = Duration.ofMinutes(1);

  private static final int MAX_PROBERS = 3;

  private record NodeLink(String node, String link) {}

  private final IpAddress address;
  private final Set<NodeLink> heardOn = new HashSet<>();
  private MacAddress mac;
  private long macHeardAt;
  private long heardAt;
  private long round;
  private long roundStartedAt;
  private boolean roundOpen;
  private Set<NodeLink> silent = new HashSet<>();
  private Set<NodeLink> silentBefore = Set.of();

  QuarantinedAddress(IpAddress address, MacAddress mac, long now) {
    this.address = address;
    this.mac = mac;
    macHeardAt = now;
    heardAt = now;
    roundStartedAt = now;
  }

  Occupant occupant() {
    return new Occupant(mac, Optional.empty());
  }

  long heardAt() {
    return heardAt;
  }

  long roundStartedAt() {
    return roundStartedAt;
  }

  /** Records that a host has answered, which voids all silence so far. */
  void recordAnswer(String node, String link, MacAddress holder, long now) {
    heardOn.add(new NodeLink(node, link));
    heardAt = now;
    if (holder.equals(mac) || now - macHeardAt >= MAC_LIFETIME.toNanos()) {
      mac = holder;
      macHeardAt = now;
    }
    roundOpen = false;
    silent.clear();
  }

  /** Records a report of silence, and returns whether the host is gone. */
  boolean recordSilence(AddressProbed report, long now) {
    NodeLink prober = new NodeLink(report.node(), report.link());
    if (!isInRound(now) || report.round() != round || !heardOn.contains(prober)) {
      return false;
    }
    silent.add(prober);
    return silentBefore.contains(prober);
  }

  private boolean isInRound(long now) {
    return roundOpen && now - roundStartedAt < ROUND_TIMEOUT.toNanos();
  }

  /** Whether a round is running that has no result yet. */
  boolean awaitsResult(long now) {
    return isInRound(now) && silent.isEmpty();
  }

  /** Whether the current round was silent, so that the next one can confirm it. */
  boolean awaitsConfirmation(long now) {
    return isInRound(now) && !silent.isEmpty();
  }

  boolean isDue(long now) {
    return !awaitsResult(now) && now - heardAt >= PAUSE.toNanos();
  }

  /**
   * Starts a round on the interfaces that have heard the host. A few others that may hear it take
   * part too, so that they can replace a speaker that stops or is of an earlier release.
   */
  List<Quarantine.Probe> startRound(long number, Collection<SpeakerReport> probers, long now) {
    silentBefore = isInRound(now) ? silent : Set.of();
    silent = new HashSet<>();
    round = number;
    roundStartedAt = now;
    roundOpen = true;
    return probers.stream()
        .flatMap(
            report ->
                report.links().stream()
                    .filter(this::mayHear)
                    .map(link -> new NodeLink(report.node(), link.name())))
        .sorted(
            Comparator.comparing((NodeLink prober) -> !heardOn.contains(prober))
                .thenComparing(NodeLink::node))
        .limit(MAX_PROBERS)
        .map(prober -> new Quarantine.Probe(address, prober.node(), prober.link(), number))
        .toList();
  }

  private boolean mayHear(Link link) {
    return link.carrier()
        && (link.isOnLink(address)
            || heardOn.stream().anyMatch(known -> known.link().equals(link.name())));
  }
}
