package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when an address moves to a node that has ready pods of a Service with {@code
 * trafficDistribution: PreferSameNode}, from an owner that has none.
 *
 * <p>There is no hurry, because the owner can forward traffic to pods on any node, and a move
 * breaks connections. So the address moves only after the other node has had the pods for {@code
 * StablePods.STABILIZATION_TIMEOUT}. It does not move while pods restart, while they are
 * terminating on the owner, or to a node that has just died and whose pods Kubernetes still reports
 * as ready. Not thread-safe.
 */
final class PodLocality {

  private final Map<IpAddress, Set<String>> stablePodNodes;
  private final Set<String> unreachable;
  private final Map<IpAddress, Set<String>> nodesWithLocalPods = new HashMap<>();

  PodLocality(Map<IpAddress, Set<String>> stablePodNodes, Set<String> unreachable) {
    this.stablePodNodes = stablePodNodes;
    this.unreachable = unreachable;
  }

  /**
   * Returns the owner {@code node} if it keeps the address for now, although the Service has {@code
   * trafficDistribution: PreferSameNode} and only other nodes have ready pods. Returns empty
   * otherwise. The possible successors are the reachable nodes among those that placement finds
   * most suitable for the address ({@link RankedNodes#best()}). The owner keeps the address in each
   * of these cases:
   *
   * <ul>
   *   <li>Its own pods are terminating.
   *   <li>Its speaker is unreachable.
   *   <li>No possible successor has had the pods for long enough to be in {@link
   *       PlacementInput#stablePodNodes}.
   * </ul>
   *
   * <p>In the last two cases, this method records the possible successors in {@link
   * #nodesWithLocalPods}, from which the caller measures how long each has had the pods. In the
   * first case it records nothing, so that this time starts only when the owner's pods are gone.
   */
  Optional<EligibleNode> keptUntilPodsAreStable(EvaluatedAddress evaluated, String node) {
    Optional<EligibleNode> ownerWithoutPods = evaluated.eligibleNodes().lackingPods(node);
    if (ownerWithoutPods.isEmpty() || evaluated.hasOnlyTerminatingPodsOn(node)) {
      return ownerWithoutPods;
    }
    Set<String> others =
        evaluated.eligibleNodes().best().stream()
            .map(EligibleNode::node)
            .filter(other -> !unreachable.contains(other))
            .collect(Collectors.toSet());
    if (!unreachable.contains(node)
        && others.stream().anyMatch(stablePodNodes(evaluated)::contains)) {
      return Optional.empty();
    }
    nodesWithLocalPods.put(evaluated.address(), others);
    return ownerWithoutPods;
  }

  /**
   * Returns whether the address may move from {@code owner} to {@code next}, a node of the highest
   * rank. If {@code next} ranks higher only by having the Service's pods, it must be reachable and
   * have had them for long enough to be in {@link PlacementInput#stablePodNodes}.
   */
  boolean mayFollow(EvaluatedAddress evaluated, String owner, EligibleNode next) {
    return evaluated.eligibleNodes().lackingPods(owner).isEmpty()
        || !unreachable.contains(next.node()) && stablePodNodes(evaluated).contains(next.node());
  }

  private Set<String> stablePodNodes(EvaluatedAddress evaluated) {
    return stablePodNodes.getOrDefault(evaluated.address(), Set.of());
  }

  /**
   * Returns, for each address whose move to its Service's pods is being delayed, the nodes that
   * have those pods; see {@link PlacementResult#nodesWithLocalPods}.
   */
  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return nodesWithLocalPods;
  }
}
