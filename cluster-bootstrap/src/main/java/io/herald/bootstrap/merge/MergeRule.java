package io.herald.bootstrap.merge;

import io.herald.bootstrap.merge.Membership.Entry;
import io.herald.model.plan.Lane;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what a speaker does about the cluster that another speaker describes.
 *
 * <p>The cluster with fewer members joins the other; in a tie, the one with the lower identity
 * does. Both sides compare the same summaries, so exactly one moves. All releases must agree on
 * this rule, so it ignores the Lease, which passes to the surviving cluster.
 *
 * <p>There are two exceptions. A group without a reachable full member always joins the other. A
 * cluster that still lists speakers that have moved to the other cluster removes them first.
 */
public final class MergeRule {
  private MergeRule() {}

  /** The action to take about another speaker's cluster. */
  public enum Verdict {
    /** Both speakers are in the same cluster. */
    SAME,
    /** It is too early to decide, or another speaker must act first. */
    WAIT,
    /** The other cluster joins this one. */
    STAY,
    /** This cluster removes the members that have {@link #departed} to the other one. */
    REMOVE,
    /** This speaker joins the other cluster. */
    REJOIN,
    /**
     * The other cluster is larger only because it counts earlier incarnations of our members. This
     * speaker joins it unless it removes them soon, which older releases do not.
     */
    REJOIN_LATER
  }

  /** Returns the verdict on the summary from the speaker at {@code host}. */
  public static Verdict decide(Membership own, String host, ClusterSummary foreign) {
    if (!own.hasJoined() || foreign.identity().isEmpty()) {
      return Verdict.WAIT;
    }
    String self = own.self().id();
    if (foreign.members().contains(self) || foreign.joining().contains(self)) {
      // If we have removed that speaker, it finds out when it queries us.
      return own.hosts().contains(host) ? Verdict.SAME : Verdict.WAIT;
    }
    List<Entry> reachable = own.reachableFull();
    if (!own.isFull()) {
      return reachable.isEmpty() ? Verdict.REJOIN : Verdict.WAIT;
    }
    boolean overlaps = reachable.stream().anyMatch(member -> isIn(foreign, member));
    if (own.members().stream().anyMatch(m -> m.host().equals(host) && isIn(foreign, m))) {
      // One of our own members does not list us, so it has removed us.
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

  /** Compares two clusters. */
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
    return weaker(own, foreign) ? Verdict.REJOIN : Verdict.STAY;
  }

  /** Returns our unreachable members at whose addresses the other cluster has a member. */
  public static List<Lane> departed(Membership own, ClusterSummary foreign) {
    Set<String> addresses =
        foreign.members().stream().map(id -> new Lane(id).hostPort()).collect(Collectors.toSet());
    return own.members().stream()
        .filter(member -> !member.reachable() && addresses.contains(member.lane().hostPort()))
        .map(Entry::lane)
        .toList();
  }

  private static boolean isIn(ClusterSummary cluster, Entry member) {
    return cluster.members().contains(member.lane().id());
  }

  private static long sizeWithout(List<Entry> ours, ClusterSummary foreign) {
    Set<String> addresses =
        ours.stream().map(member -> member.lane().hostPort()).collect(Collectors.toSet());
    return foreign.members().stream()
        .filter(id -> !addresses.contains(new Lane(id).hostPort()))
        .count();
  }

  private static boolean weaker(ClusterSummary own, ClusterSummary foreign) {
    if (own.members().size() != foreign.members().size()) {
      return own.members().size() < foreign.members().size();
    }
    return own.identity().orElseThrow().compareTo(foreign.identity().orElseThrow()) < 0;
  }
}
