package io.herald.allocator.placement;

import io.herald.actors.net.IpAddress;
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

  private final Map<IpAddress, Set<String>> steady;
  private final Set<String> unreachable;
  private final Map<IpAddress, Set<String>> nearer = new HashMap<>();

  PodLocality(Map<IpAddress, Set<String>> steady, Set<String> unreachable) {
    this.steady = steady;
    this.unreachable = unreachable;
  }

  /** Returns the node if it keeps the address for now although others have pods that it lacks. */
  Optional<Contender> keptForNow(Verdict verdict, String node) {
    Optional<Contender> lacking = verdict.contenders().lackingPods(node);
    if (lacking.isEmpty() || verdict.isDrainingOn(node)) {
      return lacking;
    }
    Set<String> others =
        verdict.contenders().best().stream()
            .map(Contender::node)
            .filter(other -> !unreachable.contains(other))
            .collect(Collectors.toSet());
    if (!unreachable.contains(node) && others.stream().anyMatch(steady(verdict)::contains)) {
      return Optional.empty();
    }
    nearer.put(verdict.address(), others);
    return lacking;
  }

  /** Whether {@code next}, a node of the highest rank, may take the address from {@code owner}. */
  boolean mayFollow(Verdict verdict, String owner, Contender next) {
    return verdict.contenders().lackingPods(owner).isEmpty()
        || !unreachable.contains(next.node()) && steady(verdict).contains(next.node());
  }

  private Set<String> steady(Verdict verdict) {
    return steady.getOrDefault(verdict.address(), Set.of());
  }

  /** See {@link PlacementResult#nearer}. */
  Map<IpAddress, Set<String>> nearer() {
    return nearer;
  }
}
