package io.herald.allocator.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes that may announce an address. Addresses with equal requirements share one object. */
final class Contenders {

  /** Ranks nodes by everything but the present owner and the load. */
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

  /** Returns all contenders, the highest rank first. */
  List<Contender> all() {
    return all;
  }

  /** Returns the contenders of the highest rank. One of them becomes the owner. */
  List<Contender> best() {
    return best;
  }

  /** Returns those of the nodes that are not cordoned, or all of them if each one is. */
  static List<Contender> avoidingCordons(List<Contender> nodes) {
    List<Contender> schedulable = nodes.stream().filter(node -> !node.cordoned()).toList();
    return schedulable.isEmpty() ? nodes : schedulable;
  }

  /** Returns the node if it has the highest rank. */
  Optional<Contender> best(String node) {
    return Optional.ofNullable(bestByNode.get(node));
  }

  /** Returns the node if others rank higher only because of preferences. */
  Optional<Contender> bestExceptForPreferences(String node) {
    return all.stream()
        .filter(contender -> contender.node().equals(node))
        .filter(contender -> contender.isAsFitAs(all.get(0)))
        .findFirst();
  }

  /** Returns the node if others rank higher only because they have pods that it lacks. */
  Optional<Contender> lackingPods(String node) {
    // This is a fast path: it runs for each address, and nearly every owner ranks highest.
    return bestByNode.containsKey(node)
        ? Optional.empty()
        : bestExceptForPreferences(node)
            .filter(
                contender ->
                    contender.servicesWithoutLocalPod() > all.get(0).servicesWithoutLocalPod());
  }

  /**
   * Returns the node if it is retiring and others can take its new clients. Its terminating pods
   * keep serving its existing clients.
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

  /** Explains why a node does not have the highest rank, as a relative clause. */
  String drawback(String node, boolean speaks) {
    Optional<Contender> found =
        all.stream().filter(contender -> contender.node().equals(node)).findFirst();
    if (found.isEmpty()) {
      return speaks ? "which may not announce it any more" : "which has no live speaker";
    }
    Contender contender = found.get();
    if (contender.hasBetterAlternative()) {
      return "which cannot carry its traffic as well";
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
        ? "which has no ready pod, as trafficDistribution prefers"
        : "which the L2Advertisements prefer less";
  }

  boolean isEmpty() {
    return all.isEmpty();
  }
}
