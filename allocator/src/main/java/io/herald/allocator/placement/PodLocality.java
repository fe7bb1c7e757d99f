package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when an address follows the pods of Services that prefer to be served on the same node.
 * Every node reaches the pods anyway, and a move breaks connections. So the address moves only to
 * stable pods: not while pods restart or terminate, and not to a node that has just died, whose
 * pods Kubernetes still calls ready. Not thread-safe.
 */
final class PodLocality {

  private final Map<IpAddress, Set<String>> stablePodNodes;
  private final Set<String> unreachable;
  private final Map<IpAddress, Set<String>> nodesWithLocalPods = new HashMap<>();

  PodLocality(Map<IpAddress, Set<String>> stablePodNodes, Set<String> unreachable) {
    this.stablePodNodes = stablePodNodes;
    this.unreachable = unreachable;
  }

  /** Returns the node if it keeps the address for now although others have pods that it lacks. */
  Optional<Contender> keptForNow(Verdict verdict, String node) {
    Optional<Contender> ownerWithoutPods = verdict.contenders().lackingPods(node);
    if (ownerWithoutPods.isEmpty() || verdict.isDrainingOn(node)) {
      return ownerWithoutPods;
    }
    Set<String> others =
        verdict.contenders().best().stream()
            .map(Contender::node)
            .filter(other -> !unreachable.contains(other))
            .collect(Collectors.toSet());
    if (!unreachable.contains(node)
        && others.stream().anyMatch(stablePodNodes(verdict)::contains)) {
      return Optional.empty();
    }
    nodesWithLocalPods.put(verdict.address(), others);
    return ownerWithoutPods;
  }

  /** Whether {@code next}, a node of the highest rank, may take the address from {@code owner}. */
  boolean mayFollow(Verdict verdict, String owner, Contender next) {
    return verdict.contenders().lackingPods(owner).isEmpty()
        || !unreachable.contains(next.node()) && stablePodNodes(verdict).contains(next.node());
  }

  private Set<String> stablePodNodes(Verdict verdict) {
    return stablePodNodes.getOrDefault(verdict.address(), Set.of());
  }

  /** See {@link PlacementResult#nodesWithLocalPods}. */
  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return nodesWithLocalPods;
  }
}
