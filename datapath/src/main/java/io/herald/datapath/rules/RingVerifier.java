package io.herald.datapath.rules;

import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which peers belong to one {@link Ring}. A returned probe shows that the peer's kernel
 * runs, that it has the rules, and that the network delivers passed packets. Not thread-safe.
 */
public final class RingVerifier {

  /** Reports can lack a node or an interface for a while, as when two clusters merge. */
  static final Duration UNLISTED_TIMEOUT = Duration.ofMinutes(1);

  /** A member that is silent for this long is no longer verified, although packets wait for it. */
  static final Duration VERIFIED_FOR = Duration.ofSeconds(2);

  /** A running speaker has loaded its rules within this time, even on a busy node. */
  static final Duration LOADING_TIME = Duration.ofSeconds(15);

  private static final class Tracked {
    Ring.Peer peer;
    boolean member;
    boolean proved;

    /**
     * Whether its speaker has been down since a member left, to which it may still pass packets.
     */
    boolean outdated;

    Duration silent = Duration.ZERO;
    Duration unlisted = Duration.ZERO;

    /** How long the peer has returned no probe although its speaker runs and has the node rules. */
    Duration blocked = Duration.ZERO;

    Tracked(Ring.Peer peer) {
      this.peer = peer;
    }
  }

  private final LocalView.Path path;
  private final Duration timeout;
  private final SortedMap<String, Tracked> peers;
  private OrdinaryAddresses.Segment segment;

  /**
   * Begins with the peers that are not down as members. They may have connections that an earlier
   * speaker's rules passed to them, which an empty ring would reset.
   *
   * @param timeout how long a member may stay silent
   */
  public RingVerifier(
      String self,
      LocalView.Path path,
      OrdinaryAddresses.Segment segment,
      NodeView nodes,
      Duration timeout) {
    this.path = path;
    this.timeout = timeout;
    this.segment = segment;
    peers =
        new TreeMap<>(
            Comparator.comparing((String node) -> node.compareTo(self) < 0)
                .thenComparing(Comparator.naturalOrder()));
    update(Optional.of(segment));
    peers.forEach((node, tracked) -> tracked.member = nodes.status(node) != NodeStatus.NODE_DOWN);
  }

  /** Takes the segment as the plan and the reports now have it. */
  public void update(Optional<OrdinaryAddresses.Segment> next) {
    segment = next.orElse(new OrdinaryAddresses.Segment(segment.probed(), List.of(), Set.of()));
    for (Ring.Peer peer : segment.peers()) {
      peers.computeIfAbsent(peer.node(), unused -> new Tracked(peer)).peer = peer;
    }
  }

  /** Returns the probes of one round. */
  public List<PathProbe> probes() {
    return peers.values().stream()
        .map(
            tracked ->
                new PathProbe(
                    path.link(),
                    tracked.peer.macs().get(0),
                    segment.probed(),
                    ProbeRules.RING_PORT,
                    ProbeRules.RING_TTL))
        .toList();
  }

  /**
   * Takes the result of a round. A node that fails a check counts as silent, because its
   * connections would hang.
   *
   * @param returned the senders of the probes that came back
   * @param carrier whether this node's own interface has its carrier
   */
  public void evaluate(
      Set<MacAddress> returned, Duration elapsed, NodeView nodes, boolean carrier) {
    boolean lostOne = false;
    for (Tracked tracked : peers.values()) {
      String node = tracked.peer.node();
      boolean answered =
          !Collections.disjoint(returned, tracked.peer.macs())
              && !nodes.fails(node, segment.probed());
      boolean excused = !carrier || nodes.awaited().contains(node);
      tracked.silent = answered || excused ? Duration.ZERO : tracked.silent.plus(elapsed);
      tracked.unlisted =
          excused || segment.peers().contains(tracked.peer)
              ? Duration.ZERO
              : tracked.unlisted.plus(elapsed);
      boolean lost = tracked.member && tracked.silent.compareTo(timeout) >= 0;
      tracked.blocked =
          answered || excused || !shouldAnswer(tracked.peer, nodes)
              ? Duration.ZERO
              : tracked.blocked.plus(elapsed);
      tracked.proved = answered || (tracked.proved && tracked.silent.compareTo(VERIFIED_FOR) < 0);
      tracked.member = answered || (tracked.member && !lost);
      lostOne |= lost;
    }
    for (Tracked tracked : peers.values()) {
      tracked.outdated =
          (tracked.outdated || lostOne)
              && nodes.entry(tracked.peer.node()).heartbeat() == HeartbeatStatus.NO_PROCESS;
      tracked.member &= !tracked.outdated;
    }
    peers.values().removeIf(tracked -> tracked.unlisted.compareTo(UNLISTED_TIMEOUT) >= 0);
  }

  private boolean shouldAnswer(Ring.Peer peer, NodeView nodes) {
    return segment.peers().contains(peer)
        && nodes.status(peer.node()) == NodeStatus.UP
        && !nodes.fails(peer.node(), segment.probed());
  }

  /**
   * Returns the ring. Packets arrive from its last member, and also from a member that cannot reach
   * the nodes between itself and this one.
   */
  public Ring ring() {
    List<Ring.Peer> members = select(tracked -> tracked.member);
    return new Ring(
        select(tracked -> true),
        members,
        members.stream()
            .limit(Math.max(0, members.size() - 1))
            .filter(peer -> !segment.predecessors().contains(peer.node()))
            .toList());
  }

  /** Returns whether no peer returns probes although one should, as if a filter dropped them. */
  public boolean isBlocked() {
    return provedNodes().isEmpty()
        && !select(tracked -> tracked.blocked.compareTo(LOADING_TIME) >= 0).isEmpty();
  }

  /** Returns the members that have recently returned a probe. */
  public List<String> provedNodes() {
    return select(tracked -> tracked.member && tracked.proved).stream()
        .map(Ring.Peer::node)
        .toList();
  }

  private List<Ring.Peer> select(Predicate<Tracked> wanted) {
    return peers.values().stream().filter(wanted).map(tracked -> tracked.peer).toList();
  }
}
