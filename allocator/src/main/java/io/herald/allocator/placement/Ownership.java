package io.herald.allocator.placement;

import io.herald.allocator.allocation.Annotations;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Chooses the owner of every address. Not thread-safe. */
final class Ownership {

  private record Choice(Contender owner, String reason) {}

  private final Plan previous;
  private final Set<IpAddress> inUse;
  private final Set<String> speakers;
  private final Set<String> unreachable;
  private final Map<IpAddress, List<Claim>> claims = new HashMap<>();
  private final Map<IpAddress, String> unserved;
  private final NodeHealth health;
  private final PodLocality podLocality;
  private final Tally owned = new Tally();
  private final Siblings siblings;
  private final CordonHandOver handOver;
  private final List<Placed> handedOver = new ArrayList<>();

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
    handOver = new CordonHandOver(input);
    siblings = new Siblings(input.addressesByService());
    for (Claim claim : input.claims()) {
      this.claims.computeIfAbsent(claim.address(), unused -> new ArrayList<>()).add(claim);
    }
  }

  /** Places addresses with an owner first, so that new ones go to the least loaded nodes. */
  List<Placed> place(List<Verdict> verdicts) {
    Map<IpAddress, Choice> choices = new HashMap<>();
    Map<IpAddress, List<Contender>> cordonTargets = new HashMap<>();
    for (Verdict verdict : verdicts) {
      Optional<Choice> incumbent = incumbent(verdict);
      List<Contender> targets =
          incumbent.map(choice -> cordonTargets(verdict, choice.owner().node())).orElse(List.of());
      if (targets.isEmpty()) {
        incumbent.ifPresent(choice -> choose(choices, verdict, choice));
      } else {
        cordonTargets.put(verdict.address(), targets);
      }
    }
    for (Verdict verdict : verdicts) {
      List<Contender> targets = cordonTargets.get(verdict.address());
      if (targets != null) {
        Choice choice = afterCordon(verdict, targets);
        choose(choices, verdict, choice);
        handedOver.add(placed(verdict, Optional.of(choice)));
      } else if (!choices.containsKey(verdict.address()) && !verdict.contenders().isEmpty()) {
        choose(choices, verdict, leastLoaded(verdict));
      }
    }
    return verdicts.stream()
        .map(verdict -> placed(verdict, Optional.ofNullable(choices.get(verdict.address()))))
        .toList();
  }

  /** Returns the addresses that have moved because their node is cordoned. */
  List<Placed> handedOver() {
    return handedOver;
  }

  Tally addressCounts() {
    return owned;
  }

  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    return podLocality.nodesWithLocalPods();
  }

  private void choose(Map<IpAddress, Choice> choices, Verdict verdict, Choice choice) {
    choices.put(verdict.address(), choice);
    owned.add(choice.owner().node(), 1);
    siblings.placed(verdict.address(), choice.owner().node());
  }

  private Optional<Choice> incumbent(Verdict verdict) {
    Optional<Assignment> before = previous.assignment(verdict.address());
    for (Claim claim : claimsAbove(verdict.address(), before)) {
      Optional<Contender> claimant =
          verdict
              .contenders()
              .best(claim.node())
              .or(() -> podLocality.keptForNow(verdict, claim.node()));
      if (claimant.isPresent()) {
        return claimant.map(node -> new Choice(node, claimed(node.node(), before, verdict)));
      }
    }
    Optional<Choice> preferred = preferred(verdict, before).or(() -> serving(verdict, before));
    if (preferred.isPresent()) {
      return preferred;
    }
    Optional<String> owner = before.flatMap(Assignment::owner).map(Candidate::node);
    Optional<Contender> retiring = owner.flatMap(verdict::retiring);
    if (retiring.isPresent()) {
      return retiring.map(
          node -> new Choice(node, "stays on " + node.node() + " for the clients that it has"));
    }
    Optional<Contender> keptForNow = owner.flatMap(node -> podLocality.keptForNow(verdict, node));
    if (keptForNow.isPresent()) {
      return keptForNow.map(
          node -> new Choice(node, "stays on " + node.node() + " while pods come and go"));
    }
    for (Candidate candidate : before.map(Assignment::candidates).orElse(List.of())) {
      String node = candidate.node();
      boolean keepsOwner = before.orElseThrow().isOwnedBy(node);
      Optional<Contender> incumbent =
          verdict
              .contenders()
              .best(node)
              .filter(next -> podLocality.mayFollow(verdict, owner.orElse(node), next));
      if (incumbent.isPresent()) {
        String reason =
            keepsOwner ? "stays on " + node : tookOver(node, owner.orElseThrow(), verdict, false);
        return Optional.of(new Choice(incumbent.get(), reason));
      }
    }
    return Optional.empty();
  }

  /** Chooses the node that a Service prefers. An unreachable node gets no new address. */
  private Optional<Choice> preferred(Verdict verdict, Optional<Assignment> before) {
    return verdict.demands().stream()
        .filter(demand -> siblings.isFirst(verdict.address(), demand.service().key()))
        .flatMap(demand -> Annotations.preferredNode(demand.service()).stream())
        .flatMap(node -> verdict.contenders().bestExceptForPreferences(node).stream())
        .filter(node -> isOwner(node.node(), before) || !unreachable.contains(node.node()))
        .findFirst()
        .map(
            node ->
                new Choice(
                    node,
                    isOwner(node.node(), before)
                        ? "stays on " + node.node()
                        : "herald move, herald rebalance or %s chose %s"
                            .formatted(Annotations.PREFERRED_NODE, node.node())));
  }

  /**
   * Chooses the node through which a Service answers, if it does not through the owner. A shared
   * address stays for the sake of its other Services, and a spread one does not depend on its
   * owner.
   */
  private Optional<Choice> serving(Verdict verdict, Optional<Assignment> before) {
    String former = before.flatMap(Assignment::owner).map(Candidate::node).orElse("");
    return Optional.ofNullable(unserved.get(verdict.address()))
        .filter(node -> verdict.demands().size() == 1 && !verdict.isSpread())
        .filter(node -> !unreachable.contains(node))
        .flatMap(verdict.contenders()::best)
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

  /** Describes the reason for accepting a claim. */
  private String claimed(String node, Optional<Assignment> before, Verdict verdict) {
    return before
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .map(
            former ->
                former.equals(node) ? "stays on " + node : tookOver(node, former, verdict, true))
        .orElse(node + " announces it already");
  }

  /**
   * The reason for a move.
   *
   * @param claimed whether the new owner took the address without waiting for the plan
   */
  private String tookOver(String node, String former, Verdict verdict, boolean claimed) {
    return node + " took over from " + former + ", " + cause(former, verdict, claimed);
  }

  private String cause(String former, Verdict verdict, boolean claimed) {
    Optional<NodeFailure> failure = health.failure(former, verdict.address().family());
    if (failure.isPresent()) {
      return "which " + failure.get().describe();
    }
    boolean speaks = speakers.contains(former);
    // A standby notices a dead owner seconds before the allocator does.
    if (claimed
        && (!speaks
            || unreachable.contains(former)
            || verdict.contenders().bestExceptForPreferences(former).isPresent())) {
      return "which stopped responding";
    }
    return health.isNotReady(former) && !speaks
        ? Contenders.NOT_READY
        : verdict.contenders().drawback(former, speaks);
  }

  /** Returns claims newer than the plan: highest epoch first, then its owner, then by name. */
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

  /** Returns the nodes to which a cordon moves an address. The operator's choice of a node wins. */
  private List<Contender> cordonTargets(Verdict verdict, String owner) {
    List<Contender> targets = handOver.targets(verdict, owner);
    return targets.isEmpty() || preferred(verdict, previous.assignment(verdict.address())).isEmpty()
        ? targets
        : List.of();
  }

  private Choice afterCordon(Verdict verdict, List<Contender> targets) {
    Contender owner = leastLoaded(targets, verdict.address());
    Candidate former =
        previous.assignment(verdict.address()).flatMap(Assignment::owner).orElseThrow();
    return new Choice(
        owner, "%s took over from %s, which is cordoned".formatted(owner.node(), former.node()));
  }

  private Contender leastLoaded(List<Contender> nodes, IpAddress address) {
    return nodes.stream()
        .min(
            Comparator.comparingInt((Contender node) -> siblings.on(node.node(), address))
                .thenComparingInt(node -> owned.of(node.node()))
                .thenComparingLong(node -> StableHash.of(node.node(), address))
                .thenComparing(Contender::node))
        .orElseThrow();
  }

  private Choice leastLoaded(Verdict verdict) {
    List<Contender> best = Contenders.avoidingCordons(reached(verdict.contenders().best()));
    Contender owner = leastLoaded(best, verdict.address());
    String reason =
        best.size() < verdict.contenders().all().size()
            ? owner.node()
                + " ranks highest of "
                + verdict.contenders().all().size()
                + " eligible nodes"
            : owner.node() + " announces least of " + best.size() + " eligible nodes";
    return new Choice(
        owner,
        previous
            .assignment(verdict.address())
            .flatMap(Assignment::owner)
            .map(former -> tookOver(owner.node(), former.node(), verdict, false))
            .orElse(reason));
  }

  /**
   * Returns the reachable nodes, if there are any. A node that has just died looks least loaded,
   * since others have taken over its addresses. If it got a new address, its standby would not know
   * that the address is new and may belong to another host.
   */
  private List<Contender> reached(List<Contender> nodes) {
    List<Contender> reached =
        nodes.stream().filter(node -> !unreachable.contains(node.node())).toList();
    return reached.isEmpty() ? nodes : reached;
  }

  private Placed placed(Verdict verdict, Optional<Choice> choice) {
    Optional<Assignment> before = previous.assignment(verdict.address());
    Optional<Contender> owner = choice.map(Choice::owner);
    String reason = choice.map(Choice::reason).orElse("nobody");
    String remark = verdict.reason().message().isEmpty() ? "" : ": " + verdict.reason().message();
    return new Placed(
        verdict, owner, epoch(verdict.address(), owner, before), reason + remark, before);
  }

  /**
   * The owner's epoch, which is above that of every other node that ever announced the address. It
   * changes with the owner, or becomes that of a claim that the plan confirms. A node that
   * announced an address before there was a plan counts with the first epoch.
   */
  private long epoch(IpAddress address, Optional<Contender> owner, Optional<Assignment> before) {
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
