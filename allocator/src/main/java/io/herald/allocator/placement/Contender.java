package io.herald.allocator.placement;

import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.LinkSelection;

/**
 * A node that may announce an address.
 *
 * @param outdone whether another can carry the traffic better ({@link
 *     io.herald.actors.plan.Fitness})
 * @param failing whether it fails a check; then every other contender does as well
 * @param notReady see {@link NodeHealth#isNotReady}
 * @param served how many of the Services that share the address it can serve
 * @param ending for how many of those Services it has only terminating pods
 * @param lacking for how many of these it has no ready pod although they prefer one on the same
 *     node
 * @param score the sum of the matching {@code preferredNodeSelectors}
 */
record Contender(
    String node,
    LinkSelection links,
    boolean outdone,
    boolean failing,
    boolean notReady,
    Standing standing,
    int served,
    int ending,
    int lacking,
    int score) {

  /** Whether the node is retiring, excluded or leaving, the best state first. */
  enum Standing {
    GOOD,
    /** The node has the retiring label: it keeps its existing clients and gets no new ones. */
    RETIRING,
    /** The node has the exclude label. */
    EXCLUDED,
    /** The node or its speaker is shutting down. */
    LEAVING,
    LEAVING_AND_EXCLUDED;

    static Standing of(boolean leaving, boolean excluded, boolean retiring) {
      if (leaving) {
        return excluded ? LEAVING_AND_EXCLUDED : LEAVING;
      }
      if (excluded) {
        return EXCLUDED;
      }
      return retiring ? RETIRING : GOOD;
    }

    boolean isExcluded() {
      return this == EXCLUDED || this == LEAVING_AND_EXCLUDED;
    }

    boolean isLeaving() {
      return this == LEAVING || this == LEAVING_AND_EXCLUDED;
    }
  }

  boolean equalsInRank(Contender other) {
    return Contenders.RANK.compare(this, other) == 0;
  }

  /** Whether the two differ only in pod locality and in the operator's node preferences. */
  boolean isAsFitAs(Contender other) {
    return outdone == other.outdone
        && notReady == other.notReady
        && standing == other.standing
        && ending == other.ending;
  }

  Contender outdoneBy(boolean another) {
    return new Contender(
        node, links, another, failing, notReady, standing, served, ending, lacking, score);
  }

  Candidate asCandidate() {
    return new Candidate(node, links);
  }
}
