package io.herald.allocator.placement;

import io.herald.allocator.allocation.Annotations;
import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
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
 * The owner is the first of the following that exists and ranks high enough:
 *
 * <ol>
 *   <li>A node that reports that it announces the address with a higher epoch than the plan's. It
 *       has taken over, and the plan follows.
 *   <li>The node that the Service's annotation {@code herald.io/preferred-node} names. This does
 *       move an address, since a hand-over leaves no gap in which nobody answers.
 *   <li>A node through which the Service answers, if the forwarding check shows that it does not
 *       answer through the owner.
 *   <li>The current owner although it is outranked, if it is retiring or {@link PodLocality} delays
 *       the move.
 *   <li>The first of the current owner and its standbys that has the highest rank.
 *   <li>Of the nodes with the highest rank, the one that owns the fewest addresses.
 * </ol>
 *
 * <p>If the chosen node is cordoned or retiring, {@link CordonHandOver} may move the address on. So
 * may {@link StartupBalance}, once after a cold start. An instance is used for one plan. Not
 * thread-safe.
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
    podLocality = new PodLocality(input.stablePodNodes(), unreachable);
    HarmlessMoves moves = new HarmlessMoves(input.speakers());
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
    Map<IpAddress, List<EligibleNode>> cordonTargets = new HashMap<>();
    for (EvaluatedAddress evaluated : addresses) {
      Optional<Choice> incumbent = chooseRegardlessOfLoad(evaluated);
      List<EligibleNode> targets =
          incumbent
              .map(choice -> cordonTargets(evaluated, choice.owner().node()))
              .orElse(List.of());
      if (targets.isEmpty()) {
        incumbent.ifPresent(choice -> choose(choices, evaluated, choice));
      } else {
        cordonTargets.put(evaluated.address(), targets);
      }
    }
    for (EvaluatedAddress evaluated : addresses) {
      List<EligibleNode> targets = cordonTargets.get(evaluated.address());
      if (targets != null) {
        Choice choice = afterCordon(evaluated, targets);
        choose(choices, evaluated, choice);
        if (!wasRetiring(evaluated)) {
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

  /** Replaces the owners that {@link StartupBalance} allows to be replaced. */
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
   * Returns the events about cordons: for the addresses that {@link #place} has moved away from a
   * cordoned node, and for those of {@code all} that stay on one.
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
              .or(() -> podLocality.keptUntilPodsAreStable(evaluated, claim.node()));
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
        owner.flatMap(node -> podLocality.keptUntilPodsAreStable(evaluated, node));
    if (waitingForPods.isPresent()) {
      return waitingForPods.map(
          node -> new Choice(node, "stays on " + node.node() + " while pods come and go"));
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
   * Chooses the node that the annotation {@code herald.io/preferred-node} names, for a Service's
   * first address of each IP family. The annotation overrides {@code preferredNodeSelectors} and
   * {@code PreferSameNode}, but no other part of the rank. A node whose speaker is unreachable is
   * chosen only if it owns the address already.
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
   * Chooses a new owner if the forwarding check has found that the address's Service answers
   * through that node but not through the current owner. An address that several Services share
   * does not move, for the sake of the other Services. Neither does a spread address, whose
   * connections do not depend on the owner's kube-proxy.
   */
  private Optional<Choice> afterFailedForwarding(
      EvaluatedAddress evaluated, Optional<Assignment> before) {
    String former = before.flatMap(Assignment::owner).map(Candidate::node).orElse("");
    return Optional.ofNullable(unserved.get(evaluated.address()))
        .filter(node -> evaluated.users().size() == 1 && !evaluated.isSpread())
        .filter(node -> !unreachable.contains(node))
        .flatMap(evaluated.eligibleNodes()::best)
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
   * Returns the explanation, for operators, of why {@code node} is the owner, for the case that the
   * node has reported that it already announces the address.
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
   * Returns the nodes' claims to announce the address whose epochs are higher than the plan's, or
   * all claims if the plan has no owner. The highest epoch comes first. Among equal epochs, the
   * claim of the plan's owner comes first, and the others follow by node name.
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

  private Choice afterCordon(EvaluatedAddress evaluated, List<EligibleNode> targets) {
    EligibleNode owner = leastLoaded(targets, evaluated.address());
    String state = wasRetiring(evaluated) ? "retiring" : "cordoned";
    return new Choice(
        owner,
        "%s took over from %s, which is %s".formatted(owner.node(), formerOwner(evaluated), state));
  }

  private boolean wasRetiring(EvaluatedAddress evaluated) {
    return evaluated.retiring(formerOwner(evaluated)).isPresent();
  }

  private String formerOwner(EvaluatedAddress evaluated) {
    return previous.assignment(evaluated.address()).flatMap(Assignment::owner).orElseThrow().node();
  }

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
        best.size() < evaluated.eligibleNodes().all().size()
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
   * Returns those of the nodes whose speakers are reachable, or all of them if none is. Without
   * this filter, a node that has just died would get new addresses: it looks least loaded, since
   * others have taken over what it had. A standby would then take the new address over as if it
   * were in use, and would not leave it to another host on the LAN that already has it.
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
   * <p>The first epoch means that an address is new to the LAN. An address that was in use before
   * any plan contained it, for example under MetalLB, therefore starts with the second.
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
