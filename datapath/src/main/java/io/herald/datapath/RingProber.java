package io.herald.datapath;

import io.herald.datapath.netlink.NfTables;
import io.herald.datapath.rules.Device;
import io.herald.datapath.rules.LocalView;
import io.herald.datapath.rules.ObservedProbe;
import io.herald.datapath.rules.OrdinaryAddresses;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.Ring;
import io.herald.datapath.rules.RingVerifier;
import io.herald.datapath.rules.Ruleset;
import io.herald.datapath.rules.Schema;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the probes of all rings twice a second, and reads which came back. Not thread-safe. */
final class RingProber {

  private static final Logger log = LoggerFactory.getLogger(RingProber.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A round counts for at most this long, because a paused speaker has sent only one probe. */
  private static final Duration MAX_ROUND = Duration.ofSeconds(1);

  /** The kernel's timeouts advance in ticks of up to 10 ms. */
  private static final Duration CLOCK_ERROR = Duration.ofMillis(30);

  private final Duration timeout;
  private final Consumer<List<PathProbe>> wire;
  private final LongSupplier clock;
  private final Map<LocalView.Path, RingVerifier> proofs = new HashMap<>();
  private Set<IpAddress> addresses = Set.of();
  private long sentAt;
  private boolean needsUpdate;

  /** A {@code timeout} of zero turns the rings off. */
  RingProber(Duration timeout, Consumer<List<PathProbe>> wire, LongSupplier clock) {
    this.timeout = timeout;
    this.wire = wire;
    this.clock = clock;
    sentAt = clock.getAsLong() - INTERVAL.toNanos();
  }

  /** Follows a change of the plan or of the reports. */
  void update(Reconciler.Inputs inputs, SpeakerReport own) {
    OrdinaryAddresses next =
        timeout.isZero()
            ? OrdinaryAddresses.NONE
            : OrdinaryAddresses.of(inputs.plan(), own, inputs.reports().values());
    addresses = next.addresses();
    needsUpdate = false;
    proofs.forEach((path, proof) -> proof.update(Optional.ofNullable(next.segments().get(path))));
    next.segments()
        .forEach(
            (path, segment) ->
                proofs.computeIfAbsent(
                    path,
                    unused ->
                        new RingVerifier(own.node(), path, segment, inputs.nodes(), timeout)));
    proofs.values().removeIf(proof -> addresses.isEmpty() || proof.ring().peers().isEmpty());
    // Only probes age a ring, and none are sent on an interface that is gone.
    Set<String> links = own.links().stream().map(Link::name).collect(Collectors.toSet());
    proofs.keySet().removeIf(path -> !links.contains(path.link()));
  }

  /**
   * Returns whether probe results have changed the nodes of a {@link Ring} since the last call of
   * {@link #update}, so that the nftables rules have to be computed again.
   */
  boolean needsUpdate() {
    return needsUpdate;
  }

  Set<IpAddress> addresses() {
    return addresses;
  }

  Map<LocalView.Path, Ring> rings() {
    Map<LocalView.Path, Ring> rings = new HashMap<>();
    proofs.forEach((path, proof) -> rings.put(path, proof.ring()));
    return rings;
  }

  /** Returns the verified members of each ring, in a stable order. */
  List<RingReport> reports() {
    return reports(proof -> true);
  }

  /** Returns the rings in which no probe returns, although it should. */
  List<RingReport> blocked() {
    return reports(RingVerifier::isBlocked);
  }

  private List<RingReport> reports(Predicate<RingVerifier> wanted) {
    List<RingReport> reports = new ArrayList<>();
    proofs.forEach(
        (path, proof) -> {
          if (wanted.test(proof)) {
            reports.add(new RingReport(path.link(), path.family(), proof.provedNodes()));
          }
        });
    reports.sort(Comparator.comparing(RingReport::link).thenComparing(RingReport::family));
    return reports;
  }

  /** Returns the peers that are members of no ring. */
  Set<String> nonMembers() {
    Set<String> nonMembers = new HashSet<>();
    Collection<Ring> rings = rings().values();
    rings.forEach(ring -> ring.peers().forEach(peer -> nonMembers.add(peer.node())));
    rings.forEach(ring -> ring.members().forEach(peer -> nonMembers.remove(peer.node())));
    return nonMembers;
  }

  /** Returns the nanoseconds until the next round is due. */
  long dueIn() {
    return sentAt + INTERVAL.toNanos() - clock.getAsLong();
  }

  /** Makes a round if one is due, and returns whether a ring has changed. */
  boolean probe(Ruleset ruleset, NodeView nodes, List<Link> links) throws IOException {
    if (dueIn() > 0) {
      return false;
    }
    Duration elapsed = Duration.ofNanos(Math.min(clock.getAsLong() - sentAt, MAX_ROUND.toNanos()));
    boolean changed = false;
    List<PathProbe> probes = new ArrayList<>();
    for (Device device : ruleset.schema().devices()) {
      boolean carrier =
          links.stream().anyMatch(link -> link.name().equals(device.name()) && link.carrier());
      for (IpFamily family : ruleset.schema().families()) {
        RingVerifier proof = proofs.get(new LocalView.Path(device.name(), family));
        if (proof != null) {
          Ring before = proof.ring();
          proof.evaluate(returned(ruleset, device, family), elapsed, nodes, carrier);
          probes.addAll(proof.probes());
          if (!proof.ring().equals(before)) {
            changed = true;
            log.atInfo()
                .addKeyValue("link", device.name())
                .addKeyValue("family", family)
                .addKeyValue("nodes", proof.provedNodes())
                .log("the nodes whose connections survive a move have changed");
          }
        }
      }
    }
    sentAt = clock.getAsLong();
    wire.accept(probes);
    needsUpdate |= changed;
    return changed;
  }

  private Set<MacAddress> returned(Ruleset ruleset, Device device, IpFamily family)
      throws IOException {
    Map<MacAddress, Duration> left =
        NfTables.expiringMacs(
            Schema.tableFamily(family) + " " + ruleset.table(),
            Schema.set("returned", family, device));
    Duration least =
        ObservedProbe.LIFETIME.minusNanos(clock.getAsLong() - sentAt).minus(CLOCK_ERROR);
    left.values().removeIf(time -> time.compareTo(least) < 0);
    return left.keySet();
  }
}
