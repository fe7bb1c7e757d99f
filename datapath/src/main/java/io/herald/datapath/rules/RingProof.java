package io.herald.datapath.rules;

import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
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
public final class RingProof {

  /** Reports can lack a node or an interface for a while, as when two clusters merge. */
  static final Duration UNLISTED_TIMEOUT = Duration.ofMinutes(1);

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
  public RingProof(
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
    segment = next.orElse(new OrdinaryAddresses.Segment(segment.probed(), List.of()));
    for (Ring.Peer peer : segment.peers()) {
      peers.computeIfAbsent(peer.node(), unused -> new Tracked(peer)).peer = peer;
    }
  }

  /** Returns the probes of one round. */
  public List<PathProbe> probes() {
    return peers.values().stream()
        .map(
            each ->
                new PathProbe(
                    path.link(),
                    each.peer.macs().get(0),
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
      tracked.proved |= answered;
      tracked.member = answered || (tracked.member && !lost);
      lostOne |= lost;
    }
    for (Tracked tracked : peers.values()) {
      tracked.outdated =
          (tracked.outdated || lostOne)
              && nodes.entry(tracked.peer.node()).hello() == HelloStatus.NO_PROCESS;
      tracked.member &= !tracked.outdated;
    }
    peers.values().removeIf(tracked -> tracked.unlisted.compareTo(UNLISTED_TIMEOUT) >= 0);
  }

  public Ring ring() {
    return new Ring(select(tracked -> true), select(tracked -> tracked.member));
  }

  /** Returns the members that have returned a probe. */
  public List<String> provedNodes() {
    return select(tracked -> tracked.member && tracked.proved).stream()
        .map(Ring.Peer::node)
        .toList();
  }

  private List<Ring.Peer> select(Predicate<Tracked> wanted) {
    return peers.values().stream().filter(wanted).map(tracked -> tracked.peer).toList();
  }
}
