package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.report.MoveEffects;
import io.herald.model.report.MoveEffects.Effect;
import io.herald.placement.owners.PodTimeline.Replacement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when an address moves from its owner to a node that ranks higher only because of where
 * the pods are. Such a node has all pods of the address's Services, or a ready pod of a Service
 * with {@code trafficDistribution: PreferSameNode}.
 *
 * <p>There is no hurry, because the owner can forward traffic to pods on any node. So the address
 * normally moves only after the other node has had the pods for {@code
 * StablePods.STABILIZATION_TIMEOUT}. It does not move while pods restart, or to a node that has
 * just died and whose pods Kubernetes still reports as ready.
 *
 * <p>{@code PreferSameNode} is the user's request, so that move takes place even if it breaks
 * connections. A move to the node with all pods takes place only if no client notices. If the pods
 * have just been replaced, it takes place at once, so that the clients reconnect through that node.
 * Not thread-safe.
 */
final class PodLocality {

  private final PodTimeline history;
  private final Set<String> unreachable;
  private final HarmlessMoves moves;
  private final Map<IpAddress, Set<String>> nodesWithLocalPods = new HashMap<>();

  PodLocality(PodTimeline history, Set<String> unreachable, HarmlessMoves moves) {
    this.history = history;
    this.unreachable = unreachable;
    this.moves = moves;
  }

  /**
   * Returns the owner {@code node} if it keeps the address for now, although other nodes rank
   * higher because of their pods. Returns empty otherwise. The possible successors are the
   * reachable nodes among those that placement finds most suitable for the address ({@link
   * RankedNodes#best()}). The owner keeps the address in each of these cases:
   *
   * <ul>
   *   <li>Its own pods of a Service with {@code PreferSameNode} are terminating.
   *   <li>Its speaker is unreachable.
   *   <li>{@link #mayFollow} allows none of the possible successors.
   * </ul>
   *
   * <p>In the last two cases, this method records the possible successors in {@link
   * #nodesWithLocalPods}, from which the caller measures how long each has had the pods. In the
   * first case it records nothing, so that this time starts only when the owner's pods are gone.
   */
  Optional<EligibleNode> keptForNow(EvaluatedAddress evaluated, String node) {
    Optional<EligibleNode> ownerWithoutPods = evaluated.eligibleNodes().lackingPods(node);
    if (ownerWithoutPods.isEmpty() || evaluated.hasOnlyTerminatingPodsOn(node)) {
      return ownerWithoutPods;
    }
    List<EligibleNode> others =
        evaluated.eligibleNodes().best().stream()
            .filter(other -> !unreachable.contains(other.node()))
            .toList();
    if (!unreachable.contains(node)
        && others.stream().anyMatch(other -> mayFollow(evaluated, node, other))) {
      return Optional.empty();
    }
    nodesWithLocalPods.put(
        evaluated.address(), others.stream().map(EligibleNode::node).collect(Collectors.toSet()));
    return ownerWithoutPods;
  }

  /**
   * Returns whether the address may move from {@code owner} to {@code next}, a node of the highest
   * rank. It always may if {@code next} ranks higher for a reason other than its pods.
   */
  boolean mayFollow(EvaluatedAddress evaluated, String owner, EligibleNode next) {
    Optional<EligibleNode> from = evaluated.eligibleNodes().lackingPods(owner);
    if (from.isEmpty()) {
      return true;
    }
    if (unreachable.contains(next.node())) {
      return false;
    }
    boolean stable =
        history.stableNodes().getOrDefault(evaluated.address(), Set.of()).contains(next.node());
    return evaluated.eligibleNodes().lacksRequestedPods(from.get())
        ? stable
        : (stable || replacement(evaluated).isPresent())
            && effects(evaluated, owner, next).isEmpty();
  }

  /** Returns the explanation for operators of why {@link #keptForNow} has kept this owner. */
  String whyKept(EvaluatedAddress evaluated, EligibleNode owner) {
    EligibleNode next = evaluated.eligibleNodes().best().get(0);
    List<Effect> effects =
        evaluated.eligibleNodes().lacksRequestedPods(owner)
            ? List.of()
            : effects(evaluated, owner.node(), next);
    return effects.isEmpty()
        ? "stays on " + owner.node() + " while pods come and go"
        : "stays on %s although all pods are on %s, because clients would notice a move: %s"
            .formatted(
                owner.node(),
                next.node(),
                effects.stream().map(Effect::text).collect(Collectors.joining("; ")));
  }

  /**
   * Returns the effects of a move that keep the address from following its pods. There are none
   * once all pods that had clients have ended.
   *
   * <p>After a reboot, the new pods can get clients before their node's speaker runs. If the owner
   * has the node rules, the move waits until those TCP connections would survive it. Without the
   * node rules, the address moves at once, as it does with MetalLB, because nothing else would
   * reset the connections to the old pods.
   */
  private List<Effect> effects(EvaluatedAddress evaluated, String owner, EligibleNode next) {
    return switch (replacement(evaluated).orElse(Replacement.OLD_PODS_REMAIN)) {
      case OLD_PODS_REMAIN -> moves.effects(evaluated, owner, next);
      case BEFORE_SPEAKER ->
          moves.effects(evaluated, owner, next).stream()
              .filter(effect -> effect.kind() == MoveEffects.Kind.TCP && moves.hasRings(owner))
              .toList();
      case COMPLETE -> List.of();
    };
  }

  /**
   * Returns empty unless the pods of all Services at the address have just been replaced. Otherwise
   * it returns the result of the Service that is most likely to have clients.
   */
  private Optional<Replacement> replacement(EvaluatedAddress evaluated) {
    List<Replacement> replacements =
        evaluated.users().stream()
            .map(user -> history.replaced().get(user.service().key()))
            .toList();
    return replacements.contains(null)
        ? Optional.empty()
        : replacements.stream().min(Comparator.naturalOrder());
  }

  /**
   * Returns, for each address whose move to its Service's pods is being delayed, the nodes that
   * have those pods; see {@link PlacementResult#nodesWithLocalPods}.
   */
  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return nodesWithLocalPods;
  }
}
