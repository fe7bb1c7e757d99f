package io.herald.datapath.connections.routing;

import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which nodes of a network segment are members of a {@link Ring}, the circle of nodes that
 * pass a packet on until one knows its connection. A node is a member while it returns this node's
 * probes. A returned probe shows that the node's kernel runs, that it has Herald's nftables rules,
 * and that the network delivers passed packets.
 *
 * <p>A silent member stays until the silent-node timeout. Packets for it and for the nodes after it
 * are lost meanwhile and TCP retransmits them, so a short outage resets no connection. The timeout
 * does not run while this node may be the one that is cut off. A member whose outage is proven
 * leaves sooner, if it has been mostly silent. Not thread-safe.
 */
public final class RingVerifier {

  /**
   * How long a peer is kept after it has disappeared from the speakers' status reports. The reports
   * can lack a node or an interface for a while, for example when two clusters merge.
   */
  static final Duration UNLISTED_TIMEOUT = Duration.ofMinutes(1);

  /**
   * How long this speaker still reports that it can pass packets to a peer after that peer has
   * stopped returning probes. The allocator uses the report to decide whether an address can leave
   * a cordoned node without losing connections. The packets themselves are passed on for longer,
   * until the silent-node timeout.
   */
  static final Duration VERIFIED_FOR = Duration.ofSeconds(2);

  /**
   * How long a peer with a running speaker may fail to return probes before a packet filter is
   * suspected. Even on a busy node, a speaker loads its nftables rules within this time.
   */
  static final Duration LOADING_TIME = Duration.ofSeconds(15);

  /**
   * The most peers that get a probe in one round. On a larger segment the peers take turns, so that
   * the number of frames does not grow with the cluster.
   */
  static final int MAX_PROBES = Ring.MAX_NODES - 1;

  private static final class PeerState {
    Ring.Peer peer;
    boolean member;
    boolean verified;

    /**
     * True if this peer's nftables rules may be stale, because its speaker has been down ever since
     * another node stopped returning probes and timed out. Those rules may still pass packets to
     * the lost node, so this node passes none to the peer.
     */
    boolean outdated;

    /**
     * True if this peer got no probe in the last round, because the peers on a large network
     * segment take turns.
     */
    boolean skipped;

    /** The time since this peer's last probe that was spent on probing other peers. */
    Duration unprobed = Duration.ZERO;

    Duration silent = Duration.ZERO;

    /**
     * How much longer this peer has recently been silent than it has answered, whatever the cause.
     */
    Duration mostlySilent = Duration.ZERO;

    Duration unlisted = Duration.ZERO;

    /**
     * How long this peer has returned no probe, although its speaker runs and has loaded the
     * nftables rules that return probes.
     */
    Duration blocked = Duration.ZERO;

    PeerState(Ring.Peer peer) {
      this.peer = peer;
    }
  }

  private final LocalView.LinkFamily path;
  private final Duration timeout;
  private final SortedMap<String, PeerState> peers;
  private MovableAddresses.Segment segment;
  private List<String> reportedNodes = List.of();

  /**
   * Counts the rounds of probes, to time the refreshes of {@link #reportedNodes}. It starts at a
   * different value on each node, so that the nodes do not all report at once.
   */
  private long round;

  /**
   * Creates a verifier that initially passes packets to every peer that is not known to be down.
   * After a restart of the speaker, those peers may have connections that depend on this node, and
   * waiting for the first probes would reset them.
   *
   * @param timeout how long packets are still passed to a peer that returns no probes
   */
  public RingVerifier(
      String self,
      LocalView.LinkFamily path,
      MovableAddresses.Segment segment,
      NodeView nodes,
      Duration timeout) {
    this.path = path;
    this.timeout = timeout;
    this.segment = segment;
    round = self.hashCode();
    peers =
        new TreeMap<>(
            Comparator.comparing((String node) -> node.compareTo(self) < 0)
                .thenComparing(Comparator.naturalOrder()));
    update(Optional.of(segment));
    peers.forEach((node, tracked) -> tracked.member = nodes.status(node) != NodeStatus.NODE_DOWN);
  }

  /** Passes no packets to the matching peers until they have returned a probe. */
  public void distrust(Predicate<Ring.Peer> unproven) {
    peers.values().forEach(tracked -> tracked.member &= !unproven.test(tracked.peer));
  }

  /**
   * Replaces the list of nodes on the network segment. An empty argument means that the plan and
   * the speakers' status reports no longer yield this segment. Peers that are no longer listed are
   * kept for {@link #UNLISTED_TIMEOUT}.
   */
  public void update(Optional<MovableAddresses.Segment> next) {
    segment = next.orElse(new MovableAddresses.Segment(segment.probed(), List.of(), Set.of()));
    for (Ring.Peer peer : segment.peers()) {
      peers.computeIfAbsent(peer.node(), unused -> new PeerState(peer)).peer = peer;
    }
  }

  /** Returns the probes of the next round, for the peers that have waited longest for one. */
  public List<PathProbe> probes() {
    List<PeerState> due =
        peers.values().stream()
            .sorted(Comparator.comparing((PeerState tracked) -> tracked.unprobed).reversed())
            .limit(MAX_PROBES)
            .toList();
    peers.values().forEach(tracked -> tracked.skipped = !due.contains(tracked));
    return due.stream()
        .map(
            tracked ->
                new PathProbe(
                    path.link(),
                    tracked.peer.macs().get(0),
                    segment.probed(),
                    PathProbe.RING_PORT,
                    PathProbe.RING_TTL))
        .toList();
  }

  /**
   * Updates the state of each peer from the probes that have come back since the last call. A node
   * that fails the kubelet check counts as silent even if it returns probes, because nothing
   * answers there any more. One that fails the forwarding check stays, because that concerns only
   * new connections.
   *
   * @param returned the source MAC addresses of the probes that came back
   * @param elapsed the time since the probes were sent
   * @param carrier whether this node's own interface has a carrier. Without one, no peer times out
   */
  public void evaluate(
      Set<MacAddress> returned, Duration elapsed, NodeView nodes, boolean carrier) {
    boolean lostOne = false;
    for (PeerState tracked : peers.values()) {
      String node = tracked.peer.node();
      boolean timeoutSuspended = !carrier || nodes.awaited().contains(node);
      tracked.unlisted =
          timeoutSuspended || segment.peers().contains(tracked.peer)
              ? Duration.ZERO
              : tracked.unlisted.plus(elapsed);
      if (tracked.skipped) {
        tracked.unprobed = tracked.unprobed.plus(elapsed);
        continue;
      }
      // On a large segment, the peers are probed in turns. Count the time between a peer's turns as
      // silence only if the peer missed its previous probe too.
      Duration missed = tracked.silent.isZero() ? elapsed : elapsed.plus(tracked.unprobed);
      tracked.unprobed = Duration.ZERO;
      boolean answered =
          !Collections.disjoint(returned, tracked.peer.macs()) && !nodes.failsKubeletCheck(node);
      tracked.silent = answered || timeoutSuspended ? Duration.ZERO : tracked.silent.plus(missed);
      tracked.mostlySilent =
          clamp(answered ? tracked.mostlySilent.minus(elapsed) : tracked.mostlySilent.plus(missed));
      // The outage alone is not enough, because a takeover delay of zero proves any silence.
      boolean failed = !answered && nodes.hasFailed(node) && tracked.mostlySilent.equals(timeout);
      boolean lost = tracked.member && (failed || tracked.silent.compareTo(timeout) >= 0);
      tracked.blocked =
          answered || timeoutSuspended || !shouldAnswer(tracked.peer, nodes)
              ? Duration.ZERO
              : tracked.blocked.plus(missed);
      tracked.verified =
          answered || (tracked.verified && tracked.silent.compareTo(VERIFIED_FOR) < 0);
      tracked.member = answered || (tracked.member && !lost);
      lostOne |= lost;
    }
    for (PeerState tracked : peers.values()) {
      tracked.outdated =
          (tracked.outdated || lostOne)
              && nodes.entry(tracked.peer.node()).heartbeat() == HeartbeatStatus.NO_PROCESS;
      tracked.member &= !tracked.outdated;
    }
    peers.values().removeIf(tracked -> tracked.unlisted.compareTo(UNLISTED_TIMEOUT) >= 0);
    if (!hasAddressRings() || ++round % peers.size() == 0) {
      reportedNodes = verifiedNodes();
    }
  }

  private Duration clamp(Duration time) {
    return time.isNegative() ? Duration.ZERO : Collections.min(List.of(time, timeout));
  }

  /**
   * Returns whether every peer is up, gets a probe in each round, and has returned the last one.
   */
  public boolean isSteady(NodeView nodes) {
    return peers.size() <= MAX_PROBES
        && peers.values().stream()
            .allMatch(
                tracked ->
                    tracked.verified
                        && tracked.silent.isZero()
                        && nodes.status(tracked.peer.node()) == NodeStatus.UP);
  }

  private boolean hasAddressRings() {
    return peers.size() >= Ring.MAX_NODES;
  }

  /**
   * Returns the nodes that have recently returned this node's probes, for this speaker's status
   * report. On a large segment with N peers, the result is refreshed only every N rounds. Every
   * report goes to all speakers, and one node's failure would otherwise make all of them send
   * theirs at once.
   */
  public List<String> reportedNodes() {
    return reportedNodes;
  }

  /**
   * Returns the nodes to which the nftables rules pass packets of unknown connections. On a large
   * network segment, the result has separate nodes for each of the given addresses.
   */
  public Ring ringFor(Stream<Assignment> addresses) {
    return hasAddressRings()
        ? ring()
            .dividedAmong(addresses.filter(planned -> planned.address().family() == path.family()))
        : ring();
  }

  private boolean shouldAnswer(Ring.Peer peer, NodeView nodes) {
    return segment.peers().contains(peer)
        && nodes.status(peer.node()) == NodeStatus.UP
        && !nodes.fails(peer.node(), segment.probed());
  }

  /**
   * Returns the current circle of nodes that pass packets to each other. This node expects packets
   * from the last member, and from members that report passing packets directly to this node
   * because they cannot reach the nodes in between. All other members are listed as unexpected
   * senders.
   */
  public Ring ring() {
    List<Ring.Peer> members = select(tracked -> tracked.member);
    return new Ring(
        select(tracked -> true),
        members,
        members.stream()
            .limit(Math.max(0, members.size() - 1))
            .filter(peer -> !segment.predecessors().contains(peer.node()))
            .toList(),
        Map.of());
  }

  /**
   * Returns the peers for which a packet filter seems to drop this node's probes. They have
   * returned none for {@link #LOADING_TIME}, although their speakers run and load Herald's nftables
   * rules.
   */
  public List<String> blockedNodes() {
    return select(tracked -> tracked.blocked.compareTo(LOADING_TIME) >= 0).stream()
        .map(Ring.Peer::node)
        .toList();
  }

  /**
   * Returns the nodes to which this node passes packets and that have returned a probe within about
   * {@link #VERIFIED_FOR}. They are in the order in which a packet from this node visits them.
   */
  public List<String> verifiedNodes() {
    return select(tracked -> tracked.member && tracked.verified).stream()
        .map(Ring.Peer::node)
        .toList();
  }

  private List<Ring.Peer> select(Predicate<PeerState> wanted) {
    return peers.values().stream().filter(wanted).map(tracked -> tracked.peer).toList();
  }
}
