package io.herald.health.heartbeat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which peers a speaker watches, that is, from which it requests a heartbeat in every
 * interval in order to detect their failure.
 *
 * <p>With up to {@code everyoneUpTo} nodes, every node watches every other, which also works before
 * there is a plan. In larger clusters the number of heartbeats would grow with N², and a node only
 * needs to watch the nodes from which it would take over. So for each address for which it is among
 * the first {@code depth} standbys, it watches the owner and the standbys ahead of it. It also
 * watches the next {@code ring} nodes in the order of their IP addresses, so that even a node that
 * owns nothing is watched.
 *
 * <p>If an owner's standbys come from a few nodes, each node watches only a handful, whatever the
 * cluster's size. In the worst case each pair of nodes shares an address, and {@link
 * HeartbeatSettings#PACKETS_PER_SECOND} stretches the interval.
 *
 * @param everyoneUpTo the largest cluster, including this node, in which all nodes watch each other
 * @param depth how many standbys watch an address's owner. Later standbys wait for a new plan
 * @param ring how many of the following nodes, in the order of their IP addresses, each node
 *     watches in addition
 */
public record WatchPlan(int everyoneUpTo, int depth, int ring) {
  public static final WatchPlan DEFAULTS = new WatchPlan(12, 2, 2);

  /**
   * Returns the peers to which the speaker at {@code self} sends heartbeats, and those that it
   * watches.
   *
   * @param members the heartbeat addresses of the cluster's speakers, with or without {@code self}
   * @param discovered other addresses that may have a speaker. They get heartbeats but are not
   *     watched
   * @param candidateLists the owner and then the standbys of each Service address. Duplicate lists
   *     may be omitted
   */
  public PeerSet peersOf(
      InetSocketAddress self,
      Collection<InetSocketAddress> members,
      Collection<InetSocketAddress> discovered,
      Collection<List<InetSocketAddress>> candidateLists) {
    Set<InetSocketAddress> others = new HashSet<>(members);
    others.remove(self);
    Set<InetSocketAddress> watched =
        others.size() < everyoneUpTo ? others : needed(self, others, candidateLists);
    Set<InetSocketAddress> listed = new HashSet<>(others);
    listed.addAll(discovered);
    listed.remove(self);
    return new PeerSet(listed, watched);
  }

  private Set<InetSocketAddress> needed(
      InetSocketAddress self,
      Set<InetSocketAddress> others,
      Collection<List<InetSocketAddress>> candidateLists) {
    Set<InetSocketAddress> needed = new HashSet<>(successors(self, others));
    for (List<InetSocketAddress> candidates : candidateLists) {
      int rank = candidates.indexOf(self);
      if (rank >= 1 && rank <= depth) {
        needed.addAll(candidates.subList(0, rank));
      }
    }
    needed.retainAll(others);
    return needed;
  }

  private List<InetSocketAddress> successors(
      InetSocketAddress self, Set<InetSocketAddress> others) {
    List<InetSocketAddress> circle = new ArrayList<>(others);
    circle.add(self);
    circle.sort(PeerSet.ORDER);
    int at = circle.indexOf(self);
    List<InetSocketAddress> next = new ArrayList<>();
    for (int i = 1; i <= Math.min(ring, others.size()); i++) {
      next.add(circle.get((at + i) % circle.size()));
    }
    return next;
  }
}
