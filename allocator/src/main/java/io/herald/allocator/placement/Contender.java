package io.herald.allocator.placement;

import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.Cordon;
import io.herald.model.snapshot.Node;
import org.jspecify.annotations.Nullable;

/**
 * A node that may announce an address.
 *
 * @param hasBetterAlternative whether another can carry the traffic better ({@link
 *     io.herald.model.report.Fitness})
 * @param failsCheck whether it fails a check; then every other contender does as well
 * @param notReady see {@link NodeHealth#isNotReady}
 * @param cordoned whether it has a {@link Cordon}. That only breaks ties between nodes of equal
 *     rank, so that no address returns when the cordon ends
 * @param frozenRules whether its kube-proxy is down and the address would be new to it
 * @param servableServices how many of the Services that share the address it can serve
 * @param terminatingServices for how many of those Services it has only terminating pods
 * @param servicesWithoutLocalPod how many of them prefer a local pod but have no ready one here
 * @param score the sum of the matching {@code preferredNodeSelectors}
 */
record Contender(
    String node,
    LinkSelection links,
    boolean hasBetterAlternative,
    boolean failsCheck,
    boolean notReady,
    Availability availability,
    boolean cordoned,
    boolean frozenRules,
    int servableServices,
    int terminatingServices,
    int servicesWithoutLocalPod,
    int score) {

  /** Whether the node is retiring, excluded or leaving, the best state first. */
  enum Availability {
    AVAILABLE,
    /** The node has the retiring label: it keeps its existing clients and gets no new ones. */
    RETIRING,
    /** The node has the exclude label. */
    EXCLUDED,
    /** The node or its speaker is shutting down. */
    LEAVING,
    LEAVING_AND_EXCLUDED;

    /** A speaker whose Node was deleted counts as leaving. */
    static Availability of(@Nullable Node node, boolean speakerLeaves, boolean ignoreExcludeLabel) {
      boolean excluded = node != null && node.isExcluded() && !ignoreExcludeLabel;
      if (speakerLeaves || node == null || node.leaving()) {
        return excluded ? LEAVING_AND_EXCLUDED : LEAVING;
      }
      if (excluded) {
        return EXCLUDED;
      }
      return node.isRetiring() ? RETIRING : AVAILABLE;
    }

    boolean isExcluded() {
      return this == EXCLUDED || this == LEAVING_AND_EXCLUDED;
    }

    boolean isLeaving() {
      return this == LEAVING || this == LEAVING_AND_EXCLUDED;
    }
  }

  Standing standing() {
    return new Standing(availability, notReady);
  }

  boolean equalsInRank(Contender other) {
    return Contenders.RANK.compare(this, other) == 0;
  }

  /** Whether the two differ only in pod locality and in the operator's node preferences. */
  boolean isAsFitAs(Contender other) {
    return hasBetterAlternative == other.hasBetterAlternative
        && notReady == other.notReady
        && availability == other.availability
        && frozenRules == other.frozenRules
        && terminatingServices == other.terminatingServices;
  }

  Contender withBetterAlternative(boolean exists) {
    return new Contender(
        node,
        links,
        exists,
        failsCheck,
        notReady,
        availability,
        cordoned,
        frozenRules,
        servableServices,
        terminatingServices,
        servicesWithoutLocalPod,
        score);
  }

  Candidate asCandidate() {
    return new Candidate(node, links);
  }
}
