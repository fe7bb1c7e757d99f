package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.MovableAddresses;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.connections.routing.RingVerifier;
import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out to which other nodes this node can pass the packets of a layer 2 address that has
 * moved. The nodes of one network segment form a {@link Ring}. The prober sends a round of probes
 * to them at most once per {@link #INTERVAL}, and a {@link RingVerifier} for each ring evaluates
 * which probes came back.
 *
 * <p>Not thread-safe.
 */
public final class RingProber {

  private static final Logger log = LoggerFactory.getLogger(RingProber.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * Replaces {@link #INTERVAL} while every peer is up and returns its probes, because each round
   * costs an idle speaker CPU time.
   */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The most time that one unanswered probe adds to a peer's period of silence. Without this limit,
   * a long pause of this speaker followed by a single lost probe would make the peer time out.
   */
  private static final Duration MAX_ROUND = Duration.ofSeconds(1);

  private final Duration timeout;
  private final Consumer<List<PathProbe>> sender;
  private final LongSupplier clock;
  private final Map<LocalView.LinkFamily, RingVerifier> verifiers = new HashMap<>();
  private Set<IpAddress> addresses = Set.of();
  private Map<LocalView.LinkFamily, Ring> rings = Map.of();
  private Duration interval = INTERVAL;
  private long sentAt;
  private boolean needsUpdate;

  /**
   * Creates a prober.
   *
   * @param timeout how long packets are still passed to a node that returns no probes. With zero,
   *     no probes are sent, and the connections of addresses that are not spread do not survive a
   *     move
   */
  public RingProber(Duration timeout, Consumer<List<PathProbe>> sender, LongSupplier clock) {
    this.timeout = timeout;
    this.sender = sender;
    this.clock = clock;
    sentAt = clock.getAsLong() - INTERVAL.toNanos();
  }

  /**
   * Determines again which layer 2 addresses exist and which nodes share a network segment with
   * this one. Call this method after the plan or a speaker's status report has changed.
   *
   * @param trusted whether packets may be passed to a peer before it has returned a probe
   */
  public void update(
      Reconciler.Inputs inputs,
      SpeakerReport own,
      BiPredicate<LocalView.LinkFamily, Ring.Peer> trusted) {
    MovableAddresses next =
        timeout.isZero()
            ? MovableAddresses.NONE
            : MovableAddresses.of(inputs.plan(), own, inputs.reports().values());
    addresses = next.addresses();
    needsUpdate = false;
    verifiers.forEach(
        (path, verifier) -> verifier.update(Optional.ofNullable(next.segments().get(path))));
    next.segments()
        .forEach(
            (path, segment) ->
                verifiers.computeIfAbsent(
                    path,
                    unused -> {
                      var verifier =
                          new RingVerifier(own.node(), path, segment, inputs.nodes(), timeout);
                      verifier.distrust(peer -> !trusted.test(path, peer));
                      return verifier;
                    }));
    verifiers
        .values()
        .removeIf(verifier -> addresses.isEmpty() || verifier.ring().peers().isEmpty());
    // Remove the verifiers of interfaces that no longer exist. Their peers would never time out,
    // because a verifier's time advances only when probes are sent on its interface.
    Set<String> links = own.links().stream().map(Link::name).collect(Collectors.toSet());
    verifiers.keySet().removeIf(path -> !links.contains(path.link()));

    rings = new HashMap<>();
    verifiers.forEach(
        (path, verifier) ->
            rings.put(
                path, verifier.ringFor(addresses.stream().map(inputs.plan().assignments()::get))));
  }

  /**
   * Returns whether probe results have changed the nodes to which this node passes packets since
   * the last call of {@link #update}, so that the nftables rules have to be computed again.
   */
  public boolean needsUpdate() {
    return needsUpdate;
  }

  /** Forgets the results of all probes, because another part of the kernel now runs the rings. */
  void restart() {
    verifiers.clear();
    needsUpdate = true;
  }

  public Set<IpAddress> addresses() {
    return addresses;
  }

  /**
   * Returns the nodes to which the nftables rules pass packets of unknown connections, for each
   * interface and IP family. The result is as of the last call of {@link #update}.
   */
  public Map<LocalView.LinkFamily, Ring> rings() {
    return rings;
  }

  /**
   * Returns the nodes that have recently returned this node's probes, for each interface and IP
   * family. The list is sorted by interface and family.
   */
  List<RingReport> reports() {
    return reports(RingVerifier::verifiedNodes);
  }

  /**
   * Returns the nodes that have recently returned this node's probes, for the status report that is
   * sent to all speakers. On a large network segment, the result is refreshed less often than
   * {@link #reports()}, to limit the number of those reports.
   */
  public List<RingReport> replicatedReports() {
    return reports(RingVerifier::reportedNodes);
  }

  /**
   * Returns the {@link RingVerifier#blockedNodes} of each interface and IP family that has some.
   */
  List<RingReport> blocked() {
    return reports(RingVerifier::blockedNodes).stream()
        .filter(ring -> !ring.nodes().isEmpty())
        .toList();
  }

  private List<RingReport> reports(Function<RingVerifier, List<String>> nodes) {
    List<RingReport> reports = new ArrayList<>();
    verifiers.forEach(
        (path, verifier) ->
            reports.add(new RingReport(path.link(), path.family(), nodes.apply(verifier))));
    reports.sort(Comparator.comparing(RingReport::link).thenComparing(RingReport::family));
    return reports;
  }

  /**
   * Returns the nodes that this node probes but passes no packets to on any interface, usually
   * because they do not return the probes.
   */
  Set<String> nonMembers() {
    Set<String> nonMembers = nodes(Ring::peers);
    nonMembers.removeAll(members());
    return nonMembers;
  }

  /** Returns the nodes to which this node may pass packets on any interface. */
  Set<String> members() {
    return nodes(Ring::members);
  }

  private Set<String> nodes(Function<Ring, List<Ring.Peer>> peers) {
    return verifiers.values().stream()
        .flatMap(verifier -> peers.apply(verifier.ring()).stream())
        .map(Ring.Peer::node)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the nanoseconds until the next probes are due. */
  public long dueIn() {
    return sentAt + interval.toNanos() - clock.getAsLong();
  }

  /**
   * Evaluates which of the last probes came back and sends the next ones, if they are due. Returns
   * whether the result has changed the nodes with which this node exchanges packets.
   */
  public boolean probe(RingKernel kernel, NodeView nodes, List<Link> links) throws IOException {
    updateInterval(nodes);
    if (dueIn() > 0) {
      return false;
    }
    Duration elapsed = Duration.ofNanos(Math.min(clock.getAsLong() - sentAt, MAX_ROUND.toNanos()));
    boolean changed = false;
    List<PathProbe> probes = new ArrayList<>();
    for (Device device : kernel.layout().devices()) {
      boolean carrier =
          links.stream().anyMatch(link -> link.name().equals(device.name()) && link.carrier());
      for (IpFamily family : kernel.layout().families()) {
        RingVerifier verifier = verifiers.get(new LocalView.LinkFamily(device.name(), family));
        if (verifier != null) {
          Ring before = verifier.ring();
          Duration sinceSent = Duration.ofNanos(clock.getAsLong() - sentAt);
          verifier.evaluate(kernel.returned(device, family, sinceSent), elapsed, nodes, carrier);
          probes.addAll(verifier.probes());
          if (!verifier.ring().equals(before)) {
            changed = true;
            log.atInfo()
                .addKeyValue("link", device.name())
                .addKeyValue("family", family)
                .addKeyValue("nodes", verifier.verifiedNodes())
                .log("the nodes whose connections survive a move have changed");
          }
        }
      }
    }
    sentAt = clock.getAsLong();
    sender.accept(probes);
    updateInterval(nodes);
    needsUpdate |= changed;
    return changed;
  }

  private void updateInterval(NodeView nodes) {
    interval =
        verifiers.values().stream().allMatch(verifier -> verifier.isSteady(nodes))
            ? IDLE_INTERVAL
            : INTERVAL;
  }
}
