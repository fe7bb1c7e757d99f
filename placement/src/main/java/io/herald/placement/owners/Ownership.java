package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.snapshot.Node;
import io.herald.placement.owners.MoveGate.Proposal;
import io.herald.placement.owners.MoveGate.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the owner and the epoch of every address. This is the second step of {@link Placement}.
 * The owner is the node that announces the address. The epoch is a number that rises when the owner
 * changes, so that the newer owner wins if two nodes announce the address.
 *
 * <p>An address starts from the node through which its clients are connected. That is the first of
 * the following nodes. All but the second count only if they could keep the address.
 *
 * <ol>
 *   <li>A node that has taken the address over, and reports a higher epoch than the previous plan
 *       has.
 *   <li>The owner in the previous plan.
 *   <li>The last owner, if the address is not announced at present. Clients may still have that
 *       node's MAC address in their ARP caches, and connect through it as soon as a pod is ready.
 *   <li>The node from which MetalLB announced the address, if no plan has had it yet.
 * </ol>
 *
 * <p>{@link MoveProposals} then proposes moves, and {@link MoveGate} decides. If several targets
 * pass, {@link #leastLoaded} chooses. For an address that {@linkplain SpeakerPresences#isHeld is
 * held}, that is only the node that would take over. An instance is used for one plan. Not
 * thread-safe.
 */
final class Ownership {

  /**
   * The most addresses that one plan moves for balance, so that the hand-overs cause little load.
   */
  private static final int MAX_BALANCE_MOVES = 64;

  /**
   * The gate's verdict about an address.
   *
   * @param from the node through which the clients are connected; empty if there is none
   * @param claimed whether that node has taken the address over without waiting for the plan
   */
  private record Decided(
      EvaluatedAddress address, Optional<String> from, boolean claimed, Verdict verdict) {

    boolean dependsOnLoad() {
      return verdict.accepted().filter(move -> move.targets().size() > 1).isPresent();
    }
  }

  private record Choice(Decided decided, EligibleNode owner) {}

  private final SpeakerPresences speakers;
  private final Plan previous;
  private final Set<IpAddress> inUse;
  private final Map<String, Node> nodes;
  private final String allocatorNode;
  private final Map<IpAddress, List<Claim>> claims = new HashMap<>();
  private final SiblingAddresses siblings;
  private final MoveGate gate;
  private final MoveExplanations explanations;
  private final MoveProposals proposals;

  private final AddressCounts owned;
  private final Map<IpAddress, Choice> choices = new HashMap<>();
  private final List<Event> events = new ArrayList<>();

  Ownership(
      PlacementInput input, SpeakerPresences speakers, String allocatorNode, NodeLoad others) {
    this.speakers = speakers;
    owned = others.owned();
    this.allocatorNode = allocatorNode;
    previous = input.previous();
    inUse = input.inUse();
    nodes = input.snapshot().nodes();
    siblings = new SiblingAddresses(input.addressesByService());
    gate = new MoveGate(input, speakers);
    explanations = new MoveExplanations(input, gate, siblings);
    proposals = new MoveProposals(input, gate, explanations, siblings);
    for (Claim claim : input.claims()) {
      claims.computeIfAbsent(claim.address(), unused -> new ArrayList<>()).add(claim);
    }
  }

  /**
   * Chooses an owner for each address that has an eligible node. Addresses whose owner does not
   * depend on the load are handled first, so that the counts are complete when the remaining
   * addresses go to the nodes that own the fewest.
   */
  List<PlacedAddress> place(List<EvaluatedAddress> addresses) {
    List<Decided> all =
        addresses.stream()
            .filter(address -> !address.eligibleNodes().isEmpty())
            .map(this::decide)
            .toList();
    all.stream().filter(decided -> !decided.dependsOnLoad()).forEach(this::choose);
    all.stream().filter(Decided::dependsOnLoad).forEach(this::choose);
    rebalance(all);
    return addresses.stream().map(this::placed).toList();
  }

  private Decided decide(EvaluatedAddress address) {
    Optional<Assignment> before = previous.assignment(address.address());
    for (Claim claim : claimsAbove(address.address(), before)) {
      // The annotation herald.io/preferred-node does not undo a takeover here, because the
      // allocator may
      // not know yet that the preferred node is dead.
      if (proposals.mayKeep(address, claim.node())) {
        Optional<String> from = Optional.of(claim.node());
        return new Decided(
            address,
            from,
            true,
            gate.decide(address, from, proposals.optional(address, claim.node())));
      }
    }
    Optional<String> from =
        before.isEmpty()
            ? ownerUnderMetalLb(address)
            : before.flatMap(
                planned ->
                    planned
                        .lastOwner()
                        .filter(node -> planned.isOwnedBy(node) || canReturnTo(address, node)));
    return new Decided(
        address, from, false, gate.decide(address, from, proposals.of(address, from)));
  }

  private Optional<String> ownerUnderMetalLb(EvaluatedAddress address) {
    return address.users().stream()
        .map(AddressUser::service)
        .filter(service -> inUse.contains(address.address()) && MetalLbElection.appliesTo(service))
        .findFirst()
        .flatMap(
            service ->
                MetalLbElection.winner(
                    service,
                    address.eligibleNodes().all().stream()
                        .map(EligibleNode::node)
                        .filter(node -> canReturnTo(address, node))));
  }

  private boolean canReturnTo(EvaluatedAddress address, String node) {
    return gate.isReachable(node) && proposals.mayKeep(address, node);
  }

  /** Evens out the addresses that were placed during a cold start. */
  private void rebalance(List<Decided> all) {
    int moves = 0;
    for (Decided decided : all) {
      if (moves < MAX_BALANCE_MOVES && decided.verdict().accepted().isEmpty()) {
        EvaluatedAddress address = decided.address();
        String owner = decided.from().orElseThrow();
        Verdict verdict =
            gate.decide(address, decided.from(), proposals.balance(address, owner, owned));
        if (verdict.accepted().isPresent()) {
          owned.add(owner, -1);
          choose(new Decided(address, decided.from(), false, verdict));
          moves++;
        }
      }
    }
  }

  private void choose(Decided decided) {
    IpAddress address = decided.address().address();
    EligibleNode owner =
        decided
            .verdict()
            .accepted()
            .map(move -> leastLoaded(move.targets(), address))
            .or(() -> decided.from().flatMap(decided.address().eligibleNodes()::find))
            .orElseThrow();
    choices.put(address, new Choice(decided, owner));
    owned.add(owner.node(), 1);
    siblings.recordOwner(address, owner.node());
  }

  /**
   * Returns the node that owns the fewest addresses, first of the same Service and then in total.
   * Unreachable speakers and cordoned nodes come last. A dead node often owns the fewest, but if it
   * got a new address, a standby would take that over without checking whether another host has it.
   */
  private EligibleNode leastLoaded(List<EligibleNode> targets, IpAddress address) {
    return Collections.min(
        targets,
        Comparator.comparing((EligibleNode node) -> !gate.isReachable(node.node()))
            .thenComparing(EligibleNode::cordoned)
            .thenComparingInt(node -> siblings.countOwnedBy(node.node(), address))
            .thenComparingInt(node -> owned.of(node.node()))
            .thenComparingLong(node -> StableHash.of(node.node(), address))
            .thenComparing(EligibleNode::node));
  }

  private PlacedAddress placed(EvaluatedAddress address) {
    Optional<Assignment> before = previous.assignment(address.address());
    Optional<Choice> choice = Optional.ofNullable(choices.get(address.address()));
    Optional<EligibleNode> owner = choice.map(Choice::owner);
    long epoch = epoch(address.address(), owner, before);
    boolean held = speakers.isHeld(address);
    Optional<String> absent =
        speakers
            .absentOwner(address.address())
            .filter(node -> held || node.equals(owner.orElseThrow().node()));
    if (absent.isPresent()) {
      String stays = "stays on " + absent.get() + ", whose speaker is unreachable";
      return new PlacedAddress(address, owner, held, epoch, stays, before);
    } else if (speakers.awaitsMissingStandby(address)) {
      String stays = "stays where it is, because an unreachable standby may have taken it over";
      return new PlacedAddress(address, owner, true, epoch, stays, before);
    }
    String reason = choice.map(this::report).orElse("nobody");
    String remark = address.reason().message().isEmpty() ? "" : ": " + address.reason().message();
    String preference =
        choice
            .filter(
                chosen ->
                    chosen.decided().verdict().accepted().isEmpty() && !chosen.decided().claimed())
            .flatMap(chosen -> explanations.ignoredPreference(address, chosen.owner().node()))
            .map("; "::concat)
            .orElse("");
    return new PlacedAddress(address, owner, false, epoch, reason + remark + preference, before);
  }

  /** Records the events for the gate's verdict, and returns its explanation. */
  private String report(Choice choice) {
    Decided decided = choice.decided();
    EvaluatedAddress address = decided.address();
    String owner = choice.owner().node();
    Optional<Proposal> move = decided.verdict().accepted();
    String reason =
        move.map(accepted -> accepted.explanation().apply(owner))
            .orElseGet(
                () ->
                    decided.claimed()
                        ? explanations.claimed(address, owner)
                        : explanations.stays(address, owner, decided.verdict()));
    move.ifPresent(
        accepted ->
            decided.from().ifPresent(from -> reportMove(choice, accepted.reason(), from, reason)));
    Node node = nodes.get(owner);
    if (node == null || !node.unschedulable()) {
      return reason;
    }
    String why = explanations.despiteCordon(address, node, decided.verdict());
    event(
        address,
        EventReason.STAYS_ON_CORDONED_NODE,
        "stays on %s, which is cordoned, and its connections break if that node goes down: %s"
            .formatted(owner, why));
    return move.isEmpty() && !decided.claimed() && node.cordon().isPresent()
        ? "stays on %s although it is cordoned: %s".formatted(owner, why)
        : reason;
  }

  private void reportMove(Choice choice, MoveReason reason, String from, String explanation) {
    EvaluatedAddress address = choice.decided().address();
    if (reason == MoveReason.CORDON && address.retiring(from).isEmpty()) {
      event(address, EventReason.NODE_CORDONED, "has moved: " + explanation);
    } else if (reason != MoveReason.OWNER_UNFIT && gate.hasSpeaker(from)) {
      List<Effect> harm = gate.effects(address, from, choice.owner());
      if (!harm.isEmpty()) {
        event(
            address,
            EventReason.MOVE_DISTURBS_CLIENTS,
            "has moved (%s), and clients can notice that: %s"
                .formatted(explanation, MoveEffects.describe(harm)));
      }
    }
  }

  private void event(EvaluatedAddress address, EventReason reason, String text) {
    String message = "IP \"%s\" %s".formatted(address.address(), text);
    for (AddressUser user : address.users()) {
      events.add(
          new Event(
              user.service().ref(),
              Event.Type.NORMAL,
              reason,
              message,
              Event.SPEAKER,
              allocatorNode));
    }
  }

  /** Returns the Kubernetes events about the moves of {@link #place}, and about cordoned owners. */
  List<Event> events() {
    return events;
  }

  AddressCounts addressCounts() {
    return owned;
  }

  Map<IpAddress, Set<String>> nodesWithLocalPods() {
    Map<IpAddress, Set<String>> waiting = new HashMap<>(proposals.nodesWithLocalPods());
    waiting
        .keySet()
        .removeIf(address -> choices.get(address).decided().verdict().accepted().isPresent());
    return waiting;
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
