package io.herald.placement.owners;

import io.herald.model.plan.Candidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes that may announce an address, sorted by rank. Addresses whose Services have equal
 * requirements share one instance.
 */
final class RankedNodes {

  /**
   * Orders the nodes that may announce an address, the best first. Each criterion only breaks the
   * ties of those before it:
   *
   * <ol>
   *   <li>The node lacks no route or subnet address that another eligible node has, and the other
   *       nodes reach it.
   *   <li>It is not shutting down, its kubelet reports, and it is neither excluded nor retiring;
   *       see {@link NodeRank}.
   *   <li>Its service proxy runs, or it owns the address and its rules for it are still correct.
   *   <li>It has ready pods, and not only terminating ones, for Services with {@code
   *       externalTrafficPolicy: Local}.
   *   <li>It has ready pods for Services with {@code trafficDistribution: PreferSameNode}.
   *   <li>It has the highest score from {@code preferredNodeSelectors}.
   *   <li>It has all pods of the address's Services.
   * </ol>
   *
   * <p>The number of addresses that a node owns is not part of its rank.
   */
  static final Comparator<EligibleNode> RANK =
      Comparator.comparing(EligibleNode::hasBetterAlternative)
          .thenComparing(EligibleNode::nodeRank, NodeRank.BEST_FIRST)
          .thenComparing(EligibleNode::frozenRules)
          .thenComparingInt(EligibleNode::terminatingServices)
          .thenComparingInt(EligibleNode::servicesWithoutLocalPod)
          .thenComparing(EligibleNode::score, Comparator.reverseOrder())
          .thenComparing(EligibleNode::hasAllPods, Comparator.reverseOrder());

  static final String NOT_READY = "whose Node is not Ready";

  static final RankedNodes NONE = new RankedNodes(List.of());

  private final List<EligibleNode> all;
  private final List<Candidate> possibleStandbys;
  private final List<EligibleNode> best = new ArrayList<>();
  private final Map<String, EligibleNode> bestByNode = new HashMap<>();

  RankedNodes(List<EligibleNode> nodes) {
    all = nodes.stream().sorted(RANK.thenComparing(EligibleNode::node)).toList();
    possibleStandbys =
        all.stream().filter(EligibleNode::mayBeStandby).map(EligibleNode::asCandidate).toList();
    for (EligibleNode eligible : all) {
      if (eligible.equalsInRank(all.get(0))) {
        best.add(eligible);
        bestByNode.put(eligible.node(), eligible);
      }
    }
  }

  /** Returns all nodes that may announce the address, the highest rank first. */
  List<EligibleNode> all() {
    return all;
  }

  /** Returns the nodes that could take the address over, the highest rank first. */
  List<Candidate> possibleStandbys() {
    return possibleStandbys;
  }

  /**
   * Returns the nodes that share the highest rank. The address's owner is normally chosen from
   * these.
   */
  List<EligibleNode> best() {
    return best;
  }

  /** Returns the given nodes without the cordoned ones, or all of them if every one is cordoned. */
  static List<EligibleNode> avoidingCordons(List<EligibleNode> nodes) {
    List<EligibleNode> schedulable = nodes.stream().filter(node -> !node.cordoned()).toList();
    return schedulable.isEmpty() ? nodes : schedulable;
  }

  /**
   * Returns the named node if it has the highest rank for announcing the address, and otherwise
   * empty.
   */
  Optional<EligibleNode> best(String node) {
    return Optional.ofNullable(bestByNode.get(node));
  }

  /**
   * Returns the named node if it has the highest rank for announcing the address, or would have it
   * without the preferences for nodes with pods and {@code preferredNodeSelectors}.
   */
  Optional<EligibleNode> bestExceptForPreferences(String node) {
    return all.stream()
        .filter(eligible -> eligible.node().equals(node))
        .filter(eligible -> eligible.isAsFitAs(all.get(0)))
        .findFirst();
  }

  /**
   * Returns the named node if it ranks lower because of where the pods are: another node has a
   * ready pod of a Service with {@code trafficDistribution: PreferSameNode} and this one has none,
   * or another node has all pods. Returns empty if it also ranks lower for a more important reason,
   * such as being excluded from load balancers.
   */
  Optional<EligibleNode> lackingPods(String node) {
    // A node of the highest rank cannot be outranked, so return early for it. This method runs for
    // each address's owner, and nearly every owner has the highest rank.
    return bestByNode.containsKey(node)
        ? Optional.empty()
        : bestExceptForPreferences(node)
            .filter(
                eligible -> lacksRequestedPods(eligible) || eligible.score() == all.get(0).score());
  }

  /**
   * Returns the named node if it has the highest rank, or ranks lower only because of where the
   * pods are.
   */
  Optional<EligibleNode> bestExceptForPods(String node) {
    return best(node).or(() -> lackingPods(node));
  }

  /**
   * Returns whether the named node ranks lower only because it is under suspicion: its Node is not
   * Ready, or its service proxy is down or starting.
   *
   * @param withoutRules whether the node is known to lack working rules, which is no mere suspicion
   */
  boolean isOnlySuspected(String node, boolean withoutRules) {
    return find(node)
        .filter(
            eligible -> {
              EligibleNode first = all.get(0);
              boolean frozen = eligible.frozenRules() && !first.frozenRules();
              boolean notReady = eligible.notReady() && !first.notReady();
              return (frozen ? !withoutRules : notReady) && !eligible.mustYieldTo(first);
            })
        .isPresent();
  }

  /** Returns the named node if it may announce the address. */
  Optional<EligibleNode> find(String node) {
    return best(node)
        .or(() -> all.stream().filter(eligible -> eligible.node().equals(node)).findFirst());
  }

  /**
   * Returns whether the best nodes have ready pods of more Services with {@code
   * trafficDistribution: PreferSameNode} than this node has.
   */
  boolean lacksRequestedPods(EligibleNode node) {
    return node.servicesWithoutLocalPod() > all.get(0).servicesWithoutLocalPod();
  }

  /**
   * Returns the named node if it has the highest rank, or would have it if no other node had all
   * pods of the address's Services.
   */
  Optional<EligibleNode> bestExceptForPodNode(String node) {
    return best(node).or(() -> lackingPods(node).filter(other -> !lacksRequestedPods(other)));
  }

  /** Returns the node that has the highest rank and all pods of the address's Services, if any. */
  Optional<String> podNode() {
    return best.stream().filter(EligibleNode::hasAllPods).map(EligibleNode::node).findAny();
  }

  /**
   * Returns the named node if it is being drained with the label {@code herald.io/retiring}, and
   * can go on serving the address's existing clients while a higher-ranked node takes the new ones.
   * Pods that are terminating on the node do not prevent that, since they still serve.
   *
   * <p>Returns empty if the node may be unable to serve any client, because its network
   * connectivity is worse than that of the highest-ranked node. The same applies if its kubelet has
   * stopped reporting and that node's has not.
   */
  Optional<EligibleNode> retiring(String node) {
    return bestByNode.containsKey(node)
        ? Optional.empty()
        : all.stream()
            .filter(eligible -> eligible.node().equals(node))
            .filter(eligible -> eligible.availability() == EligibleNode.Availability.RETIRING)
            .filter(
                eligible -> eligible.hasBetterAlternative() == all.get(0).hasBetterAlternative())
            .filter(eligible -> !eligible.notReady() || all.get(0).notReady())
            .findFirst();
  }

  /**
   * Explains why a node is not among the best nodes for the address. The result is a clause that
   * follows the node's name in a message, such as "which is leaving". {@code hasLiveSpeaker}
   * matters only for a node that may not announce the address at all.
   */
  String whyOutranked(String node, boolean hasLiveSpeaker) {
    Optional<EligibleNode> found = find(node);
    if (found.isEmpty()) {
      return hasLiveSpeaker ? MoveCauses.INELIGIBLE : MoveCauses.NO_SPEAKER;
    }
    EligibleNode eligible = found.get();
    if (eligible.hasBetterAlternative()) {
      return "which lacks a route or an address in the subnet that another node has, or which the other nodes do not reach there";
    } else if (eligible.availability().isLeaving()) {
      return "which is leaving";
    } else if (eligible.notReady()) {
      return NOT_READY;
    } else if (eligible.availability() == EligibleNode.Availability.RETIRING) {
      return "which is retiring";
    } else if (eligible.availability().isExcluded()) {
      return "which is excluded by herald drain or by its label";
    }
    if (eligible.frozenRules() && !all.get(0).frozenRules()) {
      return "whose kube-proxy or Cilium agent is down, so that its rules may be outdated";
    }
    if (eligible.terminatingServices() > 0) {
      return "whose pods are terminating";
    }
    if (lackingPods(node).isEmpty()) {
      return "which the L2Advertisements prefer less";
    }
    return lacksRequestedPods(eligible)
        ? "which has no ready pod, while trafficDistribution prefers a node with one"
        : "because all pods are on " + all.get(0).node();
  }

  boolean isEmpty() {
    return all.isEmpty();
  }
}
