package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Node;
import io.herald.placement.owners.MoveGate.Proposal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Proposes the moves that each {@link MoveReason} wants. A proposal says nothing about clients,
 * because only {@link MoveGate} decides about harm. Proposals are not stored: if the cause is gone
 * by the next pass, so is the proposal. An instance is valid for one run of {@link Placement}. Not
 * thread-safe.
 */
final class MoveProposals {
  private final PlacementInput input;
  private final MoveGate gate;
  private final NodeHealth health;
  private final MoveExplanations explanations;
  private final SiblingAddresses siblings;
  private final Map<IpAddress, Set<String>> nodesWithLocalPods = new HashMap<>();

  MoveProposals(
      PlacementInput input,
      MoveGate gate,
      MoveExplanations explanations,
      SiblingAddresses siblings) {
    this.input = input;
    this.gate = gate;
    health = new NodeHealth(input.snapshot().nodes());
    this.explanations = explanations;
    this.siblings = siblings;
  }

  /**
   * Returns the proposals for an address, the most important first.
   *
   * @param owner the node through which the address's clients are connected; empty if there is none
   */
  List<Proposal> of(EvaluatedAddress address, Optional<String> owner) {
    Optional<EligibleNode> preferred = preferredNode(address);
    if (preferred.isPresent()) {
      return preferred.map(EligibleNode::node).equals(owner)
          ? List.of()
          : List.of(
              new Proposal(
                  MoveReason.REQUESTED,
                  List.of(preferred.get()),
                  true,
                  MoveExplanations::preferred));
    }
    if (owner.isEmpty()) {
      return List.of(
          new Proposal(
              MoveReason.OWNER_UNFIT,
              successors(address, address.eligibleNodes().best()),
              true,
              node -> explanations.chosen(address, node)));
    }
    String from = owner.get();
    List<Proposal> proposals = new ArrayList<>();
    noAnswer(address, from).ifPresent(proposals::add);
    proposals.addAll(
        outranked(address, from).map(List::of).orElseGet(() -> optional(address, from)));
    return proposals;
  }

  /** Returns the proposals to move an address away from a node that could also keep it. */
  List<Proposal> optional(EvaluatedAddress address, String owner) {
    List<Proposal> proposals = new ArrayList<>();
    address
        .eligibleNodes()
        .lackingPods(owner)
        .filter(node -> address.retiring(owner).isEmpty())
        .ifPresent(node -> proposals.add(towardsPods(address, node)));
    if (preferredNode(address).isEmpty()) {
      cordon(address, owner).ifPresent(proposals::add);
    }
    return proposals;
  }

  /**
   * Returns the node that the annotation {@code herald.io/preferred-node} names, or empty if the
   * annotation does not apply. It overrides {@code preferredNodeSelectors} and the preferences for
   * nodes with pods, but is ignored if the node ranks lower for any other reason. A node whose
   * speaker is unreachable counts only if it owns the address already. If a Service has several
   * addresses of one IP family, the annotation applies only to the first.
   */
  private Optional<EligibleNode> preferredNode(EvaluatedAddress address) {
    return address.users().stream()
        .filter(user -> siblings.isFirst(address.address(), user.service().key()))
        .flatMap(user -> Annotations.preferredNode(user.service()).stream())
        .flatMap(node -> address.eligibleNodes().bestExceptForPreferences(node).stream())
        .filter(node -> isPlannedOwner(address, node.node()) || gate.isReachable(node.node()))
        .findFirst();
  }

  /**
   * Proposes a node through which the Service answers probes, if it does not answer through the
   * owner. An address that several Services share does not move, because that could break the other
   * Services' connections. A spread address does not move either, because its connections do not
   * depend on the owner's kube-proxy.
   */
  private Optional<Proposal> noAnswer(EvaluatedAddress address, String owner) {
    return Optional.ofNullable(input.unserved().get(address.address()))
        .filter(
            node -> address.users().size() == 1 && !address.isSpread() && gate.isReachable(node))
        .flatMap(address.eligibleNodes()::bestExceptForPodNode)
        .map(
            node ->
                new Proposal(
                    MoveReason.NO_ANSWER,
                    List.of(node),
                    true,
                    MoveExplanations.from(owner, MoveExplanations.NO_ANSWER)));
  }

  /** Returns whether a node may keep an address, at least while a move would cut connections. */
  boolean mayKeep(EvaluatedAddress address, String node) {
    return ranksHighEnough(address, node) || isOnlySuspected(address, node);
  }

  private boolean isOnlySuspected(EvaluatedAddress address, String node) {
    return address
        .eligibleNodes()
        .isOnlySuspected(node, health.withoutRulesFor(address.address()).contains(node));
  }

  /**
   * Returns whether a node has the highest rank apart from the location of the pods, or its speaker
   * is reachable while those of the highest rank are not, and may be dead.
   */
  private boolean ranksHighEnough(EvaluatedAddress address, String node) {
    RankedNodes nodes = address.eligibleNodes();
    return nodes.bestExceptForPods(node).isPresent()
        || (gate.isReachable(node)
            && nodes.find(node).isPresent()
            && nodes.best().stream().noneMatch(best -> gate.isReachable(best.node())));
  }

  /**
   * Proposes a node of the highest rank if the owner may not announce the address, or ranks lower
   * for another reason than the location of the pods. A retiring owner is left to {@link #cordon},
   * whose move must be harmless.
   */
  private Optional<Proposal> outranked(EvaluatedAddress address, String owner) {
    if (ranksHighEnough(address, owner) || address.retiring(owner).isPresent()) {
      return Optional.empty();
    }

    if (isOnlySuspected(address, owner)) {
      List<EligibleNode> targets =
          address.eligibleNodes().best().stream().filter(node -> !node.frozenRules()).toList();
      return Optional.of(
          new Proposal(
              health.hasCurrentRules(owner, address.address()) && health.isNotReady(owner)
                  ? MoveReason.OWNER_NOT_READY
                  : MoveReason.OWNER_SUSPECTED,
              successors(address, targets),
              true,
              node -> explanations.chosen(address, node)));
    }
    boolean requested =
        gate.hasSpeaker(owner)
            && (address.eligibleNodes().bestExceptForPreferences(owner).isPresent()
                || node(owner).filter(Node::isExcluded).isPresent()
                || address.users().stream().noneMatch(user -> user.requirements().covers(owner)));
    return Optional.of(
        new Proposal(
            requested ? MoveReason.REQUESTED : MoveReason.OWNER_UNFIT,
            successors(address, address.eligibleNodes().best()),
            true,
            node -> explanations.chosen(address, node)));
  }

  /**
   * Proposes the nodes that rank higher than the owner only because of their pods. Such a node has
   * all pods, or a ready pod of a Service with {@code trafficDistribution: PreferSameNode}.
   *
   * <p>The owner can forward traffic to any pod, so the proposal normally waits until a node has
   * had its pods for {@code StablePods.STABILIZATION_TIMEOUT}. An address thus does not follow pods
   * that restart, or the pods of a node that has just died. It does not wait if the pods were just
   * lost or replaced, or if the address is not announced. The new connections are then made through
   * the new owner.
   */
  private Proposal towardsPods(EvaluatedAddress address, EligibleNode owner) {
    PodTimeline pods = input.pods();
    List<EligibleNode> all =
        address.eligibleNodes().best().stream()
            .filter(node -> gate.isReachable(node.node()))
            .toList();
    // The wait for PreferSameNode begins only when the owner's own pods are gone.
    boolean ownPodsServe = address.hasOnlyTerminatingPodsOn(owner.node());
    if (!ownPodsServe) {
      nodesWithLocalPods.put(
          address.address(), all.stream().map(EligibleNode::node).collect(Collectors.toSet()));
    }
    MoveReason reason =
        address.eligibleNodes().lacksRequestedPods(owner)
            ? MoveReason.REQUESTED
            : address.isUsedOnlyBy(pods.lost())
                ? MoveReason.PODS_LOST
                : MoveReason.ALL_PODS_ELSEWHERE;
    boolean atOnce =
        assignment(address).filter(planned -> planned.owner().isEmpty()).isPresent()
            || reason == MoveReason.PODS_LOST
            || (reason == MoveReason.ALL_PODS_ELSEWHERE
                && (address.isUsedOnlyBy(pods.starting())
                    || address.isUsedOnlyBy(pods.replaced())));
    Set<String> stable = pods.stableNodes().getOrDefault(address.address(), Set.of());
    List<EligibleNode> due =
        ownPodsServe || !gate.isReachable(owner.node())
            ? List.of()
            : all.stream().filter(node -> atOnce || stable.contains(node.node())).toList();
    return new Proposal(
        reason,
        due.isEmpty() ? all : successors(address, due),
        !due.isEmpty(),
        node -> explanations.chosen(address, node));
  }

  /**
   * Proposes the nodes of the highest rank if the owner is retiring, or has owned the address ever
   * since it was cordoned. Nodes whose cordon has overlapped with the owner's are left out, so that
   * uncordoning them moves nothing.
   */
  private Optional<Proposal> cordon(EvaluatedAddress address, String owner) {
    List<EligibleNode> best = address.eligibleNodes().best();
    if (address.retiring(owner).isPresent()) {
      return Optional.of(
          new Proposal(
              MoveReason.CORDON, best, true, MoveExplanations.from(owner, "which is retiring")));
    }
    return node(owner)
        .flatMap(Node::cordon)
        .filter(cordon -> cordon.addresses().contains(address.address()))
        .map(
            cordon ->
                best.stream().filter(node -> !cordon.overlapping().contains(node.node())).toList())
        .map(
            targets ->
                new Proposal(
                    MoveReason.CORDON,
                    targets,
                    true,
                    MoveExplanations.from(owner, "which is cordoned")));
  }

  /**
   * Proposes to move an address that was placed during a cold start, if its owner has more than an
   * even share of the addresses. A target must have less than an even share, or else the first node
   * that is ready to take addresses would get too many.
   */
  List<Proposal> balance(EvaluatedAddress address, String owner, AddressCounts owned) {
    if (!input.placedEarly().contains(address.address())
        || address.isSpread()
        || !isPlannedOwner(address, owner)
        || address.eligibleNodes().best(owner).isEmpty()
        || preferredNode(address).isPresent()) {
      return List.of();
    }
    List<EligibleNode> equals = address.eligibleNodes().best();
    int total = equals.stream().mapToInt(node -> owned.of(node.node())).sum();
    int share = (total + equals.size() - 1) / equals.size();
    if (owned.of(owner) <= share) {
      return List.of();
    }
    List<EligibleNode> targets =
        equals.stream()
            .filter(node -> !node.cordoned() && owned.of(node.node()) < share)
            .filter(node -> siblings.countOwnedBy(node.node(), address.address()) == 0)
            .toList();
    return List.of(
        new Proposal(
            MoveReason.BALANCE,
            targets,
            true,
            MoveExplanations.from(
                owner, "which got too many addresses because it started earlier")));
  }

  /**
   * Returns the earliest of the address's standbys among the nodes, because that one would also
   * take it over. Returns all the nodes if none is a standby.
   */
  private List<EligibleNode> successors(EvaluatedAddress address, List<EligibleNode> nodes) {
    for (Candidate standby : assignment(address).map(Assignment::candidates).orElse(List.of())) {
      for (EligibleNode node : nodes) {
        if (node.node().equals(standby.node())) {
          return List.of(node);
        }
      }
    }
    return nodes;
  }

  private boolean isPlannedOwner(EvaluatedAddress address, String node) {
    return assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }

  private Optional<Assignment> assignment(EvaluatedAddress address) {
    return input.previous().assignment(address.address());
  }

  private Optional<Node> node(String name) {
    return Optional.ofNullable(input.snapshot().nodes().get(name));
  }

  /** Returns the nodes that have the pods, for each address whose owner lacks them. */
  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return nodesWithLocalPods;
  }
}
