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
 * One quarantined address, and the evidence of whether the other host still uses it.
 *
 * <p>The address is probed with ARP or NDP in <em>rounds</em>, each from up to three interfaces of
 * nodes. The host counts as gone when an interface that has received its answers before gets none
 * in two rounds in a row. Silence on any other interface means nothing, because that interface may
 * be on another network segment. A speaker that is cut off or late reports nothing, and the
 * quarantine then lasts its full time. Not thread-safe.
 */
final class QuarantinedAddress {

  /** How long to wait after the other host has answered before its address is probed again. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * How long the speakers have to report the result of a round of probes. A later report that no
   * host answered is ignored.
   */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(6);

  /**
   * How long the other host's recorded MAC address is kept although a different one answers. The
   * MAC address appears in the Service's condition, so two that alternate would otherwise cause a
   * status write each time.
   */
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

  /**
   * Records that a host has answered for the address. This ends the current round of probes, and
   * earlier unanswered probes no longer count.
   */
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

  /**
   * Records that no host has answered a probe. Returns whether the other host counts as gone,
   * because the same interface got no answer in the previous round of probes either.
   */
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

  /**
   * Returns whether probes of the address are under way, and no result that counts has arrived yet.
   */
  boolean awaitsResult(long now) {
    return isInRound(now) && silent.isEmpty();
  }

  /**
   * Returns whether the latest round of probes got no answer, so that one more unanswered round
   * would end the quarantine.
   */
  boolean awaitsConfirmation(long now) {
    return isInRound(now) && !silent.isEmpty();
  }

  boolean isDue(long now) {
    return !awaitsResult(now) && now - heardAt >= PAUSE.toNanos();
  }

  /**
   * Starts a round of probes, and returns up to three to send. Interfaces that have received the
   * other host's answers come first. Others on the same network fill the remaining places, so that
   * they can continue if the first speaker stops.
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
