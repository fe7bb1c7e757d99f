package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the owner and the epoch of every address. This is the second step of {@link Placement}.
 * The owner is the node that announces the address. The epoch is a number that rises when the owner
 * changes, so that the newer owner wins if two nodes announce the address.
 *
 * <p>The first of the following rules that yields a node decides. A rule yields only a node of the
 * highest rank ({@link RankedNodes}), unless it says otherwise.
 *
 * <ol>
 *   <li>A node that has taken the address over becomes the owner. Such a node reports that it
 *       announces the address with a higher epoch than the previous plan has. The node may rank
 *       lower if {@link PodLocality} delays the move to a node with the Service's pods.
 *   <li>The node named in the Service's annotation {@code herald.io/preferred-node} becomes the
 *       owner, even if only {@code preferredNodeSelectors} or the location of the pods would favor
 *       another node. The annotation also moves an address that has an owner, because some node
 *       answers for the address throughout a planned move.
 *   <li>If the Service does not answer probes through the current owner, a node through which it
 *       does answer becomes the owner. The speakers' forwarding check sends these probes.
 *   <li>The current owner keeps the address despite a lower rank in two cases: it has the label
 *       {@code herald.io/retiring} and still serves its existing clients, or {@link PodLocality}
 *       delays the move to a node with the Service's pods.
 *   <li>The current owner keeps the address if it has the highest rank. Otherwise the earliest of
 *       its standbys that has the highest rank becomes the owner.
 *   <li>The node that owns the fewest addresses becomes the owner.
 * </ol>
 *
 * <p>Two later steps can replace the chosen node. {@link CordonHandOver} moves addresses away from
 * cordoned and retiring nodes, and {@link StartupBalance} evens out the addresses once after a cold
 * start. An instance is used for one plan. Not thread-safe.
 */
final class Ownership {

  private record Choice(EligibleNode owner, String reason) {}

  private final Plan previous;
  private final Set<IpAddress> inUse;
  private final Set<String> speakers;
  private final Set<String> unreachable;
  private final Map<IpAddress, List<Claim>> claims = new HashMap<>();
  private final Map<IpAddress, String> unserved;
  private final NodeHealth health;
  private final PodLocality podLocality;
  private final AddressCounts owned = new AddressCounts();
  private final SiblingAddresses siblings;
  private final CordonHandOver handOver;
  private final StartupBalance balance;
  private final List<PlacedAddress> handedOver = new ArrayList<>();

  Ownership(PlacementInput input) {
    previous = input.previous();
    inUse = input.inUse();
    unserved = input.unserved();
    health = new NodeHealth(input.snapshot().nodes());
    speakers = input.speakers().stream().map(SpeakerReport::node).collect(Collectors.toSet());
    unreachable =
        input.speakers().stream()
            .filter(SpeakerReport::unreachable)
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    HarmlessMoves moves = new HarmlessMoves(input.speakers());
    podLocality = new PodLocality(input.pods(), unreachable, moves);
    handOver = new CordonHandOver(input.snapshot().nodes(), moves);
    balance = new StartupBalance(input.placedEarly(), moves);
    siblings = new SiblingAddresses(input.addressesByService());
    for (Claim claim : input.claims()) {
      this.claims.computeIfAbsent(claim.address(), unused -> new ArrayList<>()).add(claim);
    }
  }

  /**
   * Chooses an owner for each address that has an eligible node. Addresses whose owner does not
   * depend on the load are handled first, so that the counts are complete when the remaining
   * addresses go to the nodes that own the fewest.
   */
  List<PlacedAddress> place(List<EvaluatedAddress> addresses) {
    Map<IpAddress, Choice> choices = new HashMap<>();
    Map<IpAddress, CordonMove> cordonMoves = new HashMap<>();
    for (EvaluatedAddress evaluated : addresses) {
      Optional<Choice> incumbent = chooseRegardlessOfLoad(evaluated);
      List<EligibleNode> targets =
          incumbent
              .map(choice -> cordonTargets(evaluated, choice.owner().node()))
              .orElse(List.of());
      if (targets.isEmpty()) {
        incumbent.ifPresent(choice -> choose(choices, evaluated, choice));
      } else {
        cordonMoves.put(
            evaluated.address(), new CordonMove(incumbent.orElseThrow().owner().node(), targets));
      }
    }
    for (EvaluatedAddress evaluated : addresses) {
      CordonMove move = cordonMoves.get(evaluated.address());
      if (move != null) {
        Choice choice = afterCordon(evaluated, move);
        choose(choices, evaluated, choice);
        if (evaluated.retiring(move.from()).isEmpty()) {
          handedOver.add(placed(evaluated, Optional.of(choice)));
        }
      } else if (!choices.containsKey(evaluated.address())
          && !evaluated.eligibleNodes().isEmpty()) {
        choose(choices, evaluated, leastLoaded(evaluated));
      }
    }
    rebalance(addresses, choices);
    return addresses.stream()
        .map(evaluated -> placed(evaluated, Optional.ofNullable(choices.get(evaluated.address()))))
        .toList();
  }

  /**
   * Moves addresses away from nodes that got too many because their speakers started first. {@link
   * StartupBalance} decides which addresses may move, and to which nodes.
   */
  private void rebalance(List<EvaluatedAddress> addresses, Map<IpAddress, Choice> choices) {
    int moves = 0;
    for (EvaluatedAddress evaluated : addresses) {
      Choice current = choices.get(evaluated.address());
      if (current == null || moves == StartupBalance.MAX_MOVES) {
        continue;
      }
      String owner = current.owner().node();
      List<EligibleNode> targets =
          balance.targets(evaluated, owner, owned).stream()
              .filter(target -> siblings.countOwnedBy(target.node(), evaluated.address()) == 0)
              .toList();
      Optional<Assignment> before = previous.assignment(evaluated.address());
      if (!targets.isEmpty() && isOwner(owner, before) && preferred(evaluated, before).isEmpty()) {
        EligibleNode next = leastLoaded(targets, evaluated.address());
        String reason =
            "%s took over from %s, which got too many addresses because it started earlier";
        owned.add(owner, -1);
        choose(choices, evaluated, new Choice(next, reason.formatted(next.node(), owner)));
        moves++;
      }
    }
  }

  /**
   * Returns the Kubernetes events for the addresses that {@link #place} has moved away from a
   * cordoned node, and for the addresses in {@code all} whose owner is still cordoned.
   */
  Stream<Event> cordonEvents(List<PlacedAddress> all, String allocatorNode) {
    return Stream.concat(
        handedOver.stream().flatMap(placed -> CordonHandOver.movedEvents(placed, allocatorNode)),
        all.stream().flatMap(placed -> handOver.stayEvents(placed, allocatorNode)));
  }

  AddressCounts addressCounts() {
    return owned;
  }

  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return podLocality.nodesWithLocalPods();
  }

  private void choose(Map<IpAddress, Choice> choices, EvaluatedAddress evaluated, Choice choice) {
    choices.put(evaluated.address(), choice);
    owned.add(choice.owner().node(), 1);
    siblings.recordOwner(evaluated.address(), choice.owner().node());
  }

  /**
   * Chooses the owner by the rules that do not depend on the load: a takeover, the Service's
   * preferred node, the forwarding check, and the previous plan, in this order. Returns empty if
   * none of them yields a node.
   */
  private Optional<Choice> chooseRegardlessOfLoad(EvaluatedAddress evaluated) {
    Optional<Assignment> before = previous.assignment(evaluated.address());
    for (Claim claim : claimsAbove(evaluated.address(), before)) {
      Optional<EligibleNode> claimant =
          evaluated
              .eligibleNodes()
              .best(claim.node())
              .or(() -> podLocality.keptForNow(evaluated, claim.node()));
      if (claimant.isPresent()) {
        return claimant.map(node -> new Choice(node, explainClaim(node.node(), before, evaluated)));
      }
    }
    Optional<Choice> preferred =
        preferred(evaluated, before).or(() -> afterFailedForwarding(evaluated, before));
    if (preferred.isPresent()) {
      return preferred;
    }
    Optional<String> owner = before.flatMap(Assignment::owner).map(Candidate::node);
    Optional<EligibleNode> retiring = owner.flatMap(evaluated::retiring);
    if (retiring.isPresent()) {
      return retiring.map(
          node ->
              new Choice(
                  node,
                  "stays on " + node.node() + ", which is retiring, for its existing clients"));
    }
    Optional<EligibleNode> waitingForPods =
        owner.flatMap(node -> podLocality.keptForNow(evaluated, node));
    if (waitingForPods.isPresent()) {
      return waitingForPods.map(node -> new Choice(node, podLocality.whyKept(evaluated, node)));
    }
    for (Candidate candidate : before.map(Assignment::candidates).orElse(List.of())) {
      String node = candidate.node();
      boolean keepsOwner = before.orElseThrow().isOwnedBy(node);
      Optional<EligibleNode> incumbent =
          evaluated
              .eligibleNodes()
              .best(node)
              .filter(next -> podLocality.mayFollow(evaluated, owner.orElse(node), next));
      if (incumbent.isPresent()) {
        String reason =
            keepsOwner
                ? "stays on " + node
                : explainMove(node, owner.orElseThrow(), evaluated, false);
        return Optional.of(new Choice(incumbent.get(), reason));
      }
    }
    return Optional.empty();
  }

  /**
   * Chooses as the address's owner the node that the annotation {@code herald.io/preferred-node}
   * names, or returns empty if the annotation does not apply. It overrides {@code
   * preferredNodeSelectors} and the preferences for nodes with pods, but is ignored if the node
   * ranks lower for any other reason. A node whose speaker is unreachable is chosen only if it owns
   * the address already. If a Service has several addresses of one IP family, the annotation
   * applies only to the first.
   */
  private Optional<Choice> preferred(EvaluatedAddress evaluated, Optional<Assignment> before) {
    return evaluated.users().stream()
        .filter(user -> siblings.isFirst(evaluated.address(), user.service().key()))
        .flatMap(user -> Annotations.preferredNode(user.service()).stream())
        .flatMap(node -> evaluated.eligibleNodes().bestExceptForPreferences(node).stream())
        .filter(node -> isOwner(node.node(), before) || !unreachable.contains(node.node()))
        .findFirst()
        .map(
            node ->
                new Choice(
                    node,
                    isOwner(node.node(), before)
                        ? "stays on " + node.node()
                        : "herald move, herald rebalance or %s chose %s"
                            .formatted(ServiceAnnotation.PREFERRED_NODE.key(), node.node())));
  }

  /**
   * Chooses a new owner if the address's Service does not answer probes through the current owner.
   * The new owner is a node through which the Service does answer. An address that several Services
   * share does not move, because that could break the other Services' connections. An address whose
   * connections are spread over several nodes does not move either, because they do not depend on
   * the owner's kube-proxy.
   */
  private Optional<Choice> afterFailedForwarding(
      EvaluatedAddress evaluated, Optional<Assignment> before) {
    String former = before.flatMap(Assignment::owner).map(Candidate::node).orElse("");
    return Optional.ofNullable(unserved.get(evaluated.address()))
        .filter(node -> evaluated.users().size() == 1 && !evaluated.isSpread())
        .filter(node -> !unreachable.contains(node))
        .flatMap(evaluated.eligibleNodes()::bestExceptForPodNode)
        .map(
            node ->
                new Choice(
                    node,
                    "%s took over from %s, through which the Service does not answer"
                        .formatted(node.node(), former)));
  }

  private static boolean isOwner(String node, Optional<Assignment> before) {
    return before.filter(assignment -> assignment.isOwnedBy(node)).isPresent();
  }

  /**
   * Returns the message that tells operators why {@code node} is the owner. It applies to a node
   * that was chosen because it has reported that it already announces the address.
   */
  private String explainClaim(
      String node, Optional<Assignment> before, EvaluatedAddress evaluated) {
    return before
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .map(
            former ->
                former.equals(node)
                    ? "stays on " + node
                    : explainMove(node, former, evaluated, true))
        .orElse(node + " announces it already");
  }

  /**
   * Returns the explanation of a move for operators, such as "b took over from a, which is
   * leaving".
   *
   * @param claimed whether the new owner took the address over without waiting for the plan
   */
  private String explainMove(
      String node, String former, EvaluatedAddress evaluated, boolean claimed) {
    return node + " took over from " + former + ", " + cause(former, evaluated, claimed);
  }

  private String cause(String former, EvaluatedAddress evaluated, boolean claimed) {
    Optional<NodeFailure> failure = health.failure(former, evaluated.address().family());
    if (failure.isPresent()) {
      return "which " + failure.get().describe();
    }
    boolean hasLiveSpeaker = speakers.contains(former);
    // After a takeover, report that the former owner stopped responding even if it still looks
    // healthy here. A standby detects a dead owner seconds before the allocator does.
    if (claimed
        && (!hasLiveSpeaker
            || unreachable.contains(former)
            || evaluated.eligibleNodes().bestExceptForPreferences(former).isPresent())) {
      return "which stopped responding";
    }
    return health.isNotReady(former) && !hasLiveSpeaker
        ? RankedNodes.NOT_READY
        : evaluated.eligibleNodes().whyOutranked(former, hasLiveSpeaker);
  }

  /**
   * Returns the claims for the address that are newer than the previous plan. A claim is a node's
   * report that it announces the address, and it is newer if its epoch is higher than the plan's.
   * If the plan has no owner for the address, all claims are returned. The highest epoch comes
   * first. Among equal epochs, the claim of the plan's owner comes first, and the others follow by
   * node name.
   */
  private List<Claim> claimsAbove(IpAddress address, Optional<Assignment> before) {
    boolean owned = before.flatMap(Assignment::owner).isPresent();
    long known = before.map(Assignment::epoch).orElse(0L);
    return claims.getOrDefault(address, List.of()).stream()
        .filter(claim -> !owned || claim.epoch() > known)
        .sorted(
            Comparator.comparingLong((Claim claim) -> -claim.epoch())
                .thenComparing(
                    claim -> !before.map(plan -> plan.isOwnedBy(claim.node())).orElse(false))
                .thenComparing(Claim::node))
        .toList();
  }

  /**
   * Returns the nodes to which the address may move because {@code owner} is cordoned. The list is
   * empty if the address stays, as it does if {@code herald.io/preferred-node} has chosen its node.
   */
  private List<EligibleNode> cordonTargets(EvaluatedAddress evaluated, String owner) {
    List<EligibleNode> targets = handOver.targets(evaluated, owner);
    return targets.isEmpty()
            || preferred(evaluated, previous.assignment(evaluated.address())).isEmpty()
        ? targets
        : List.of();
  }

  private Choice afterCordon(EvaluatedAddress evaluated, CordonMove move) {
    EligibleNode owner = leastLoaded(move.targets(), evaluated.address());
    String state = evaluated.retiring(move.from()).isPresent() ? "retiring" : "cordoned";
    return new Choice(
        owner, "%s took over from %s, which is %s".formatted(owner.node(), move.from(), state));
  }

  /** The cordoned or retiring node that hands an address over, and the nodes that may get it. */
  private record CordonMove(String from, List<EligibleNode> targets) {}

  private EligibleNode leastLoaded(List<EligibleNode> nodes, IpAddress address) {
    return nodes.stream()
        .min(
            Comparator.comparingInt(
                    (EligibleNode node) -> siblings.countOwnedBy(node.node(), address))
                .thenComparingInt(node -> owned.of(node.node()))
                .thenComparingLong(node -> StableHash.of(node.node(), address))
                .thenComparing(EligibleNode::node))
        .orElseThrow();
  }

  private Choice leastLoaded(EvaluatedAddress evaluated) {
    List<EligibleNode> best =
        RankedNodes.avoidingCordons(preferReachable(evaluated.eligibleNodes().best()));
    EligibleNode owner = leastLoaded(best, evaluated.address());
    String reason =
        owner.hasAllPods()
            ? "all pods are on " + owner.node()
            : best.size() < evaluated.eligibleNodes().all().size()
                ? owner.node()
                    + " ranks highest of "
                    + evaluated.eligibleNodes().all().size()
                    + " eligible nodes"
                : owner.node()
                    + " announces the fewest addresses of "
                    + best.size()
                    + " eligible nodes";
    return new Choice(
        owner,
        previous
            .assignment(evaluated.address())
            .flatMap(Assignment::owner)
            .map(former -> explainMove(owner.node(), former.node(), evaluated, false))
            .orElse(reason));
  }

  /**
   * Returns those of the nodes whose speakers are reachable, or all of them if none is. New
   * addresses go to the node that owns the fewest, which is often one that has just died and lost
   * its addresses. A standby would then take the new address over, and announce it without first
   * checking whether another host on the LAN has it.
   */
  private List<EligibleNode> preferReachable(List<EligibleNode> nodes) {
    List<EligibleNode> reached =
        nodes.stream().filter(node -> !unreachable.contains(node.node())).toList();
    return reached.isEmpty() ? nodes : reached;
  }

  private PlacedAddress placed(EvaluatedAddress evaluated, Optional<Choice> choice) {
    Optional<Assignment> before = previous.assignment(evaluated.address());
    Optional<EligibleNode> owner = choice.map(Choice::owner);
    String reason = choice.map(Choice::reason).orElse("nobody");
    String remark =
        evaluated.reason().message().isEmpty() ? "" : ": " + evaluated.reason().message();
    return new PlacedAddress(
        evaluated, owner, epoch(evaluated.address(), owner, before), reason + remark, before);
  }

  /**
   * Returns the address's epoch for the new plan, which must be higher than any epoch with which a
   * node other than the owner has announced it. The epoch stays the same while the owner does, and
   * rises when the owner changes. If the owner took the address over by itself, its reported epoch
   * is adopted.
   *
   * <p>{@link Assignment#FIRST_EPOCH} means that an address is new to the LAN. An address that was
   * in use before any plan contained it, for example under MetalLB, therefore starts one epoch
   * higher.
   */
  private long epoch(IpAddress address, Optional<EligibleNode> owner, Optional<Assignment> before) {
    long unplanned = inUse.contains(address) ? Assignment.FIRST_EPOCH : 0;
    long known = before.map(Assignment::epoch).orElse(unplanned);
    if (owner.isEmpty()) {
      return known;
    }
    String node = owner.get().node();
    long own = 0;
    long others = 0;
    for (Claim claim : Objects.requireNonNull(claims.getOrDefault(address, List.of()))) {
      if (claim.node().equals(node)) {
        own = Math.max(own, claim.epoch());
      } else {
        others = Math.max(others, claim.epoch());
      }
    }
    if (before.map(assignment -> assignment.isOwnedBy(node)).orElse(false)) {
      own = Math.max(own, known);
    } else {
      others = Math.max(others, known);
    }
    return own > others ? own : Claim.epochAfter(others);
  }
}
