package io.herald.allocator.placement;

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
final class Contenders {

  /**
   * Orders the nodes that may announce an address, the best first. Each criterion only breaks the
   * ties of those before it:
   *
   * <ol>
   *   <li>The node lacks no route or subnet address that another eligible node has.
   *   <li>It is not shutting down, its kubelet reports, and it is neither excluded nor retiring;
   *       see {@link Standing}.
   *   <li>Its kube-proxy runs, or it owns the address already.
   *   <li>It has ready pods, and not only terminating ones, for Services with {@code
   *       externalTrafficPolicy: Local}.
   *   <li>It has ready pods for Services with {@code trafficDistribution: PreferSameNode}.
   *   <li>It has the highest score from {@code preferredNodeSelectors}.
   * </ol>
   *
   * <p>The number of addresses that a node owns is not part of its rank.
   */
  static final Comparator<Contender> RANK =
      Comparator.comparing(Contender::hasBetterAlternative)
          .thenComparing(Contender::standing, Standing.BEST_FIRST)
          .thenComparing(Contender::frozenRules)
          .thenComparingInt(Contender::terminatingServices)
          .thenComparingInt(Contender::servicesWithoutLocalPod)
          .thenComparing(Contender::score, Comparator.reverseOrder());

  static final String NOT_READY = "whose Node is not Ready";

  static final Contenders NONE = new Contenders(List.of());

  private final List<Contender> all;
  private final List<Contender> best = new ArrayList<>();
  private final Map<String, Contender> bestByNode = new HashMap<>();

  Contenders(List<Contender> contenders) {
    all = contenders.stream().sorted(RANK.thenComparing(Contender::node)).toList();
    for (Contender contender : all) {
      if (contender.equalsInRank(all.get(0))) {
        best.add(contender);
        bestByNode.put(contender.node(), contender);
      }
    }
  }

  /** Returns all nodes that may announce the address, the highest rank first. */
  List<Contender> all() {
    return all;
  }

  /**
   * Returns the nodes that share the highest rank. The address's owner is normally chosen from
   * these.
   */
  List<Contender> best() {
    return best;
  }

  /** Returns the given nodes without the cordoned ones, or all of them if every one is cordoned. */
  static List<Contender> avoidingCordons(List<Contender> nodes) {
    List<Contender> schedulable = nodes.stream().filter(node -> !node.cordoned()).toList();
    return schedulable.isEmpty() ? nodes : schedulable;
  }

  /** Returns the entry of the named node if that node has the highest rank, and empty otherwise. */
  Optional<Contender> best(String node) {
    return Optional.ofNullable(bestByNode.get(node));
  }

  /**
   * Returns the entry of the named node if that node has the highest rank, or would have it without
   * {@code trafficDistribution: PreferSameNode} and {@code preferredNodeSelectors}.
   */
  Optional<Contender> bestExceptForPreferences(String node) {
    return all.stream()
        .filter(contender -> contender.node().equals(node))
        .filter(contender -> contender.isAsFitAs(all.get(0)))
        .findFirst();
  }

  /**
   * Returns the entry of the named node if another node outranks it because that node has ready
   * pods of a Service with {@code trafficDistribution: PreferSameNode}, and the named node has
   * none. Returns empty if the named node also ranks lower for a more important reason, such as
   * being excluded.
   */
  Optional<Contender> lackingPods(String node) {
    // Skip the search for a node of the highest rank. This method runs for each address, and nearly
    // every owner has the highest rank.
    return bestByNode.containsKey(node)
        ? Optional.empty()
        : bestExceptForPreferences(node)
            .filter(
                contender ->
                    contender.servicesWithoutLocalPod() > all.get(0).servicesWithoutLocalPod());
  }

  /**
   * Returns the entry of the named node if it has the label {@code herald.io/retiring} and a node
   * of higher rank can take the address's new clients. Returns empty if the node also lacks routes
   * that the best node has, or if its kubelet has stopped reporting while the best node's has not.
   * Terminating pods do not disqualify the node, since they continue to serve its existing clients.
   */
  Optional<Contender> retiring(String node) {
    return bestByNode.containsKey(node)
        ? Optional.empty()
        : all.stream()
            .filter(contender -> contender.node().equals(node))
            .filter(contender -> contender.availability() == Contender.Availability.RETIRING)
            .filter(
                contender -> contender.hasBetterAlternative() == all.get(0).hasBetterAlternative())
            .filter(contender -> !contender.notReady() || all.get(0).notReady())
            .findFirst();
  }

  /**
   * Explains why a node is not among the best nodes for the address. The result is a clause that
   * follows the node's name in a message, such as "which is leaving". The boolean argument tells
   * whether the node has a live speaker.
   */
  String drawback(String node, boolean speaks) {
    Optional<Contender> found =
        all.stream().filter(contender -> contender.node().equals(node)).findFirst();
    if (found.isEmpty()) {
      return speaks ? "which may not announce it any more" : "which has no live speaker";
    }
    Contender contender = found.get();
    if (contender.hasBetterAlternative()) {
      return "which lacks a route or an address in the subnet that another node has";
    } else if (contender.availability().isLeaving()) {
      return "which is leaving";
    } else if (contender.notReady()) {
      return NOT_READY;
    } else if (contender.availability() == Contender.Availability.RETIRING) {
      return "which is retiring";
    } else if (contender.availability().isExcluded()) {
      return "which is excluded by herald drain or by its label";
    }
    if (contender.terminatingServices() > 0) {
      return "whose pods are terminating";
    }
    return lackingPods(node).isPresent()
        ? "which has no ready pod, while trafficDistribution prefers a node with one"
        : "which the L2Advertisements prefer less";
  }

  boolean isEmpty() {
    return all.isEmpty();
  }
}
