package io.herald.placement.owners;

import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.Cordon;
import io.herald.model.snapshot.Node;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A node that may announce a particular address, with the properties by which placement ranks it.
 *
 * @param links the interfaces on which the node would announce the address
 * @param presence a node without a live speaker can own the address, but cannot be a standby
 * @param hasBetterAlternative whether the node lacks something that another eligible node has, such
 *     as a default route or an IP address in the subnet; see {@link
 *     io.herald.model.report.IpConnectivity}
 * @param failsCheck whether the node fails a health check. Such a node is eligible only if all
 *     other eligible nodes fail one too
 * @param notReady whether the node's kubelet has stopped reporting; see {@link
 *     NodeHealth#isNotReady}
 * @param cordoned whether the node has a {@link Cordon}. A cordon only breaks ties between nodes of
 *     equal rank, so that no address moves back when the node is uncordoned
 * @param frozenRules whether the node's service proxy is down or starting, unless the node owns the
 *     address and its rules for it are still correct
 * @param servableServices how many of the Services at the address the node can serve
 * @param terminatingServices how many of those Services have {@code externalTrafficPolicy: Local}
 *     and only terminating pods on the node
 * @param servicesWithoutLocalPod how many of those Services have {@code trafficDistribution:
 *     PreferSameNode} and no ready pod on the node
 * @param score the sum of the weights of the L2Advertisements' {@code preferredNodeSelectors} that
 *     match the node
 * @param hasAllPods whether the address prefers this node because all pods of its Services are here
 */
record EligibleNode(
    String node,
    LinkSelection links,
    Presence presence,
    boolean hasBetterAlternative,
    boolean failsCheck,
    boolean notReady,
    Availability availability,
    boolean cordoned,
    boolean frozenRules,
    int servableServices,
    int terminatingServices,
    int servicesWithoutLocalPod,
    int score,
    boolean hasAllPods) {

  /**
   * Tells whether a node is being taken out of service, and in which way. The constants are ordered
   * from the most to the least suitable for announcing an address.
   */
  enum Availability {
    AVAILABLE,
    /**
     * The node has the label {@code herald.io/retiring}: it keeps its existing clients and gets no
     * new ones.
     */
    RETIRING,
    /** The node has the label {@code node.kubernetes.io/exclude-from-external-load-balancers}. */
    EXCLUDED,
    /**
     * The node's speaker has announced its shutdown, or its Node has a shutdown or out-of-service
     * taint or was deleted.
     */
    LEAVING,
    LEAVING_AND_EXCLUDED;

    /**
     * Returns the availability of a node. {@code node} is null if the Node object was deleted while
     * its speaker still runs, and such a node counts as leaving.
     */
    static Availability of(@Nullable Node node, boolean speakerLeaves, boolean ignoreExcludeLabel) {
      boolean excluded = node != null && node.isExcluded(ignoreExcludeLabel);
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

  boolean mayBeStandby() {
    return presence.isLive() && !availability.isLeaving() && !failsCheck;
  }

  NodeRank nodeRank() {
    return new NodeRank(availability, notReady);
  }

  boolean equalsInRank(EligibleNode other) {
    return RankedNodes.RANK.compare(this, other) == 0;
  }

  /**
   * Returns whether this node and {@code other} rank equally if preferences are ignored, namely
   * those for nodes with pods, and the L2Advertisements' {@code preferredNodeSelectors}.
   */
  boolean isAsFitAs(EligibleNode other) {
    return hasBetterAlternative == other.hasBetterAlternative
        && notReady == other.notReady
        && availability == other.availability
        && frozenRules == other.frozenRules
        && terminatingServices == other.terminatingServices;
  }

  /**
   * Returns whether this node ranks lower than {@code other} for a reason that justifies any harm.
   * The suspicions {@code notReady} and {@code frozenRules} do not, and neither do the label {@code
   * herald.io/retiring} or the preferences for nodes with pods.
   */
  boolean mustYieldTo(EligibleNode other) {
    return Comparator.comparing(EligibleNode::hasBetterAlternative)
            .thenComparing(node -> node.availability.isLeaving())
            .thenComparing(node -> node.availability.isExcluded())
            .thenComparingInt(EligibleNode::terminatingServices)
            .thenComparing(EligibleNode::score, Comparator.reverseOrder())
            .compare(this, other)
        > 0;
  }

  EligibleNode withBetterAlternative(boolean exists) {
    return new EligibleNode(
        node,
        links,
        presence,
        exists,
        failsCheck,
        notReady,
        availability,
        cordoned,
        frozenRules,
        servableServices,
        terminatingServices,
        servicesWithoutLocalPod,
        score,
        hasAllPods);
  }

  Candidate asCandidate() {
    return new Candidate(node, links);
  }
}
