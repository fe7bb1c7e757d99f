package io.herald.bootstrap.merge;

import io.herald.bootstrap.merge.Membership.Entry;
import io.herald.model.plan.MemberId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which of two clusters of the same speakers is dissolved, so that its speakers join the
 * other. Two clusters arise if nodes start during a network partition, or if both sides of a
 * partition remove each other, and Akka cannot merge them. This class does no I/O.
 *
 * <p>The cluster with fewer members joins the other, so that fewer speakers have to rejoin. If the
 * sizes are equal, the cluster with the lower {@link ClusterSummary#identity} joins the other. Both
 * clusters compare the same two summaries, so exactly one of them is dissolved. All releases must
 * use the same comparison, because the clusters may run different releases during an update. The
 * comparison ignores which cluster holds the allocator's Lease, because the Lease passes to the
 * surviving cluster.
 *
 * <p>There are three exceptions:
 *
 * <ul>
 *   <li>A speaker that is still joining its cluster, and can reach no full member of it, always
 *       joins the other cluster. A full member has the Akka status Up, Leaving or Exiting. Without
 *       one, the speaker may never be admitted.
 *   <li>A speaker may find that a member of its cluster has removed it, so that this member is now
 *       in a cluster without the speaker. The speaker normally joins that cluster. However, if the
 *       full members that it can reach outnumber that cluster and none of them belongs to it, the
 *       speaker stays. It then removes the unreachable members that belong to that cluster.
 *   <li>A cluster may still list unreachable members whose speakers have moved to the other
 *       cluster. It removes those members before the sizes are compared, so that no speaker counts
 *       for both clusters.
 * </ul>
 */
public final class MergeRule {
  private MergeRule() {}

  /** What this speaker does after another speaker has described its cluster. */
  public enum Verdict {
    /** Nothing is done, because both speakers are in the same cluster. */
    SAME,
    /**
     * Nothing is done yet, because a membership is still changing or another speaker must act
     * first.
     */
    WAIT,
    /**
     * This speaker stays in its cluster, because the speakers of the other cluster have to join it.
     */
    STAY,
    /**
     * This speaker removes the unreachable members of its cluster that have moved to the other
     * cluster ({@link #departed}).
     */
    REMOVE,
    /** This speaker leaves its cluster and joins the other one. */
    REJOIN,
    /**
     * This speaker joins the other cluster after an extra delay. Some speakers have moved from that
     * cluster to this one, but it still lists them as members, and without them it would be the
     * smaller cluster. The delay gives it time to remove them, which reverses the result. This
     * speaker does not wait indefinitely, because the other cluster may fail to remove them.
     */
    REJOIN_LATER
  }

  /**
   * Returns what this speaker, whose cluster is {@code own}, does about the cluster {@code foreign}
   * that the speaker at {@code host} has described.
   */
  public static Verdict decide(Membership own, String host, ClusterSummary foreign) {
    if (!own.hasJoined() || foreign.identity().isEmpty()) {
      return Verdict.WAIT;
    }
    String self = own.self().id();
    if (foreign.members().contains(self) || foreign.joining().contains(self)) {
      // The other speaker lists this speaker as a member. If this cluster lists the other speaker
      // too, both are in the same cluster. Otherwise this cluster has removed the other speaker,
      // which finds that out when it requests this cluster's summary.
      return own.hosts().contains(host) ? Verdict.SAME : Verdict.WAIT;
    }
    List<Entry> reachable = own.reachableFull();
    if (!own.isFullMember()) {
      return reachable.isEmpty() ? Verdict.REJOIN : Verdict.WAIT;
    }
    boolean overlaps = reachable.stream().anyMatch(member -> isIn(foreign, member));
    if (own.members().stream().anyMatch(m -> m.host().equals(host) && isIn(foreign, m))) {
      // The other speaker has removed this one: it is a member of this speaker's cluster, but its
      // own cluster does not list this speaker. Join its cluster, unless the full members that this
      // speaker can reach outnumber that cluster and none of them belongs to it.
      return !overlaps && reachable.size() > foreign.members().size()
          ? Verdict.REMOVE
          : Verdict.REJOIN;
    }
    if (overlaps) {
      return Verdict.WAIT;
    }
    if (!departed(own, foreign).isEmpty()) {
      return Verdict.REMOVE;
    }
    ClusterSummary summary = own.summary();
    Verdict verdict = decide(summary, foreign);
    return verdict == Verdict.REJOIN && summary.members().size() > sizeWithout(reachable, foreign)
        ? Verdict.REJOIN_LATER
        : verdict;
  }

  /**
   * Compares two clusters by size, and then by identity. Returns {@code REJOIN} if {@code own} must
   * join {@code foreign}, {@code STAY} in the opposite case, and {@code SAME} if they are one
   * cluster. Returns {@code WAIT} if either has no identity or if they share a member.
   */
  public static Verdict decide(ClusterSummary own, ClusterSummary foreign) {
    if (own.identity().isEmpty() || foreign.identity().isEmpty()) {
      return Verdict.WAIT;
    }
    if (own.identity().equals(foreign.identity())) {
      return Verdict.SAME;
    }
    if (!Collections.disjoint(own.members(), foreign.members())) {
      return Verdict.WAIT;
    }
    return mustJoin(own, foreign) ? Verdict.REJOIN : Verdict.STAY;
  }

  /**
   * Returns the members of this speaker's cluster that have moved to the cluster {@code foreign}:
   * they are unreachable here, and that cluster has a member with the same host and port.
   */
  public static List<MemberId> departed(Membership own, ClusterSummary foreign) {
    Set<String> addresses =
        foreign.members().stream()
            .map(id -> new MemberId(id).hostPort())
            .collect(Collectors.toSet());
    return own.members().stream()
        .filter(member -> !member.reachable() && addresses.contains(member.memberId().hostPort()))
        .map(Entry::memberId)
        .toList();
  }

  private static boolean isIn(ClusterSummary cluster, Entry member) {
    return cluster.members().contains(member.memberId().id());
  }

  /**
   * Returns the number of members of {@code foreign}, not counting those that have the same host
   * and port as one of {@code ours}.
   */
  private static long sizeWithout(List<Entry> ours, ClusterSummary foreign) {
    Set<String> addresses =
        ours.stream().map(member -> member.memberId().hostPort()).collect(Collectors.toSet());
    return foreign.members().stream()
        .filter(id -> !addresses.contains(new MemberId(id).hostPort()))
        .count();
  }

  private static boolean mustJoin(ClusterSummary own, ClusterSummary foreign) {
    if (own.members().size() != foreign.members().size()) {
      return own.members().size() < foreign.members().size();
    }
    return own.identity().orElseThrow().compareTo(foreign.identity().orElseThrow()) < 0;
  }
}
