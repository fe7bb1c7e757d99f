package io.herald.placement.owners;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.placement.owners.MoveGate.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Tells operators why an address has moved or stays, in the words that {@code explain}, the events
 * and the log show. An instance is valid for one run of {@link Placement}.
 */
final class MoveExplanations {
  static final String NO_ANSWER = "through which the Service does not answer";

  private final PlacementInput input;
  private final MoveGate gate;
  private final NodeHealth health;
  private final SiblingAddresses siblings;
  private final UnreachedLinks unreached;

  MoveExplanations(PlacementInput input, MoveGate gate, SiblingAddresses siblings) {
    this.siblings = siblings;
    unreached = new UnreachedLinks(input.speakers());
    this.input = input;
    this.gate = gate;
    health = new NodeHealth(input.snapshot().nodes());
  }

  /** Returns the explanation "b took over from a, CAUSE" for any new owner b. */
  static UnaryOperator<String> from(String former, String cause) {
    return node -> node + " took over from " + former + ", " + cause;
  }

  static String preferred(String node) {
    return "herald move, herald rebalance or %s chose %s"
        .formatted(ServiceAnnotation.PREFERRED_NODE.key(), node);
  }

  /** Explains why a node was chosen for its rank. */
  String chosen(EvaluatedAddress address, String node) {
    Optional<String> former = plannedOwner(address);
    if (former.isPresent()) {
      return from(former.get(), cause(former.get(), address, false)).apply(node);
    }
    RankedNodes nodes = address.eligibleNodes();
    if (nodes.podNode().isPresent()) {
      return "all pods are on " + node;
    }
    return nodes.best().size() < nodes.all().size()
        ? node + " ranks highest of " + nodes.all().size() + " eligible nodes"
        : node + " announces the fewest addresses of " + nodes.all().size() + " eligible nodes";
  }

  /** Explains why a node that has reported that it announces the address is its owner. */
  String claimed(EvaluatedAddress address, String node) {
    return plannedOwner(address)
        .map(
            former ->
                former.equals(node)
                    ? "stays on " + node
                    : from(former, cause(former, address, true)).apply(node))
        .orElse(node + " announces it already");
  }

  private String cause(String former, EvaluatedAddress address, boolean claimed) {
    Optional<NodeFailure> failure = health.failure(former, address.address().family());
    if (failure.isPresent()) {
      return "which " + failure.get().describe();
    }
    // After a takeover, report that the former owner stopped responding even if it still looks
    // healthy here. A standby detects a dead owner seconds before the allocator does.
    // The former owner may no longer be eligible only because its pods were marked during its
    // silence.
    if (claimed
        && (!gate.isReachable(former)
            || address.eligibleNodes().find(former).isEmpty()
            || address.eligibleNodes().bestExceptForPreferences(former).isPresent())) {
      return MoveCauses.SILENT;
    }
    // The owner of a spread address needs a speaker, so stand-ins do not count for it.
    boolean hasLiveSpeaker =
        gate.isReachable(former) || (gate.hasSpeaker(former) && !address.isSpread());
    return health.isNotReady(former) && !hasLiveSpeaker
        ? RankedNodes.NOT_READY
        : address.eligibleNodes().whyOutranked(former, hasLiveSpeaker);
  }

  /** Explains why the gate has left the address on its owner. */
  String stays(EvaluatedAddress address, String owner, Verdict verdict) {
    if (address.retiring(owner).isPresent()) {
      return "stays on " + owner + ", which is retiring, for its existing clients";
    }
    for (MoveReason reason :
        List.of(MoveReason.NO_ANSWER, MoveReason.OWNER_SUSPECTED, MoveReason.OWNER_NOT_READY)) {
      List<Effect> harm = verdict.refused().get(reason);
      if (harm != null) {
        return "stays on %s, %s, because the node may still forward, and %s"
            .formatted(
                owner,
                reason == MoveReason.NO_ANSWER
                    ? NO_ANSWER
                    : address.eligibleNodes().whyOutranked(owner, true),
                harm.isEmpty() ? "no other node is known to work" : MoveEffects.describe(harm));
      }
    }

    for (MoveReason reason :
        List.of(MoveReason.REQUESTED, MoveReason.PODS_LOST, MoveReason.ALL_PODS_ELSEWHERE)) {
      List<Effect> harm = verdict.refused().get(reason);
      if (harm != null) {
        return harm.isEmpty()
            ? "stays on " + owner + " while pods come and go"
            : "stays on %s although all pods are on %s, because clients would notice a move: %s"
                .formatted(
                    owner,
                    address.eligibleNodes().best().get(0).node(),
                    MoveEffects.describe(harm));
      }
    }
    return "stays on " + owner;
  }

  /** Explains why the address is not on the node that {@code herald.io/preferred-node} names. */
  Optional<String> ignoredPreference(EvaluatedAddress address, String owner) {
    List<String> named =
        address.users().stream()
            .filter(user -> siblings.isFirst(address.address(), user.service().key()))
            .flatMap(user -> Annotations.preferredNode(user.service()).stream())
            .toList();
    return named.stream()
        .findFirst()
        .filter(node -> !named.contains(owner) && !address.isUnready())
        .map(
            node ->
                "%s names %s, %s"
                    .formatted(
                        ServiceAnnotation.PREFERRED_NODE.key(), node, whyNotUsed(address, node)));
  }

  private String whyNotUsed(EvaluatedAddress address, String node) {
    if (!gate.isReachable(node)) {
      return input.snapshot().nodes().containsKey(node)
          ? "whose speaker is missing or unreachable"
          : "which is not a node of this cluster";
    }
    Optional<EligibleNode> eligible = address.eligibleNodes().find(node);
    if (eligible.isEmpty()) {
      return health
          .failure(node, address.address().family())
          .map(failure -> "which " + failure.describe())
          .orElse("which may not announce it");
    }
    return unreached.isUnreached(node, eligible.get().links(), false)
        ? "which the other nodes have never reached at its MAC address, as behind a Wi-Fi extender or a firewall"
        : address.eligibleNodes().whyOutranked(node, true);
  }

  /** Explains why an address is on its owner although that node is cordoned. */
  String despiteCordon(EvaluatedAddress address, Node owner, Verdict verdict) {
    if (owner.cordon().isEmpty()) {
      return "Herald ignores the cordon, because the node rules cannot pass packets there or herald.node-rules.move-on-cordon is false";
    }
    if (address.users().stream()
        .flatMap(user -> Annotations.preferredNode(user.service()).stream())
        .anyMatch(owner.name()::equals)) {
      return "the annotation " + ServiceAnnotation.PREFERRED_NODE.key() + " names the node";
    }
    if (address.eligibleNodes().podNode().filter(owner.name()::equals).isPresent()) {
      return "all pods are on the node";
    }
    List<Effect> harm = verdict.refused().getOrDefault(MoveReason.CORDON, List.of());
    if (!harm.isEmpty()) {
      return "clients would notice a move; " + MoveEffects.describe(harm);
    }
    return address.eligibleNodes().best().stream()
            .anyMatch(
                node -> !node.cordoned() && !node.failsCheck() && gate.isReachable(node.node()))
        ? "the address came to the node after the cordon, or the other nodes were cordoned with it"
        : "no other node is as well suited";
  }

  private Optional<String> plannedOwner(EvaluatedAddress address) {
    return input
        .previous()
        .assignment(address.address())
        .flatMap(Assignment::owner)
        .map(Candidate::node);
  }
}
