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
 * <p>If the chosen node is cordoned, {@link CordonHandOver} may move the address on. No address
 * moves only to balance the load. An instance is used for one plan. Not thread-safe.
 */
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

  /**
   * Chooses an owner for each address that has an eligible node. Addresses whose owner does not
   * depend on the load are handled first, so that the counts are complete when the remaining
   * addresses go to the nodes that own the fewest.
   */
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

  /** Returns the addresses that {@link #place} has moved because their owner is cordoned. */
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

  /**
   * Chooses the owner by the rules that do not depend on the load: a takeover, the Service's
   * preferred node, the forwarding check, and the previous plan, in this order. Returns empty if
   * none of them yields a node.
   */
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
          node ->
              new Choice(
                  node,
                  "stays on " + node.node() + ", which is retiring, for its existing clients"));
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

  /**
   * Chooses the node that the annotation {@code herald.io/preferred-node} names, for a Service's
   * first address of each IP family. The annotation overrides {@code preferredNodeSelectors} and
   * {@code PreferSameNode}, but no other part of the rank. A node whose speaker is unreachable is
   * chosen only if it owns the address already.
   */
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
   * Chooses a new owner if the forwarding check has found that the address's Service answers
   * through that node but not through the current owner. An address that several Services share
   * does not move, for the sake of the other Services. Neither does a spread address, whose
   * connections do not depend on the owner's kube-proxy.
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

  /**
   * Returns the explanation, for operators, of why {@code node} is the owner, for the case that the
   * node has reported that it already announces the address.
   */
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
   * Returns the explanation of a move for operators, such as "b took over from a, which is
   * leaving".
   *
   * @param claimed whether the new owner took the address over without waiting for the plan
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
    // After a takeover, report that the former owner stopped responding even if it still looks
    // healthy here. A standby detects a dead owner seconds before the allocator does.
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
            : owner.node()
                + " announces the fewest addresses of "
                + best.size()
                + " eligible nodes";
    return new Choice(
        owner,
        previous
            .assignment(verdict.address())
            .flatMap(Assignment::owner)
            .map(former -> tookOver(owner.node(), former.node(), verdict, false))
            .orElse(reason));
  }

  /**
   * Returns those of the nodes whose speakers are reachable, or all of them if none is. Without
   * this filter, a node that has just died would get new addresses: it looks least loaded, since
   * others have taken over what it had. A standby would then take the new address over as if it
   * were in use, and would not leave it to another host on the LAN that already has it.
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
   * Returns the address's epoch for the new plan, which must be higher than any epoch with which a
   * node other than the owner has announced it. The epoch stays the same while the owner does, and
   * rises when the owner changes. If the owner took the address over by itself, its reported epoch
   * is adopted.
   *
   * <p>The first epoch means that an address is new to the LAN. An address that was in use before
   * any plan contained it, for example under MetalLB, therefore starts with the second.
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
