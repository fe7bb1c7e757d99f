package io.herald.placement.owners;

import io.herald.model.plan.Plan;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.DataPlane;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Decides whether an address leaves its owner. Every planned move passes {@link #decide}, which
 * accepts a proposal only if its reason accepts what the move does to the address's clients. An
 * instance is valid for one run of {@link Placement}. Not thread-safe.
 */
final class MoveGate {

  /**
   * A proposal to move an address.
   *
   * @param targets the nodes to which it could move
   * @param due false while the reason still waits
   * @param explanation returns the message for operators, given the name of the new owner
   */
  record Proposal(
      MoveReason reason,
      List<EligibleNode> targets,
      boolean due,
      UnaryOperator<String> explanation) {}

  /**
   * The gate's answer for one address.
   *
   * @param accepted the proposal that has passed, with only the targets that have passed; empty if
   *     the address stays
   * @param refused for each reason that was refused, what clients would have noticed at its least
   *     harmful target. The list is empty if the move was refused for another cause than harm
   */
  record Verdict(Optional<Proposal> accepted, Map<MoveReason, List<Effect>> refused) {
    static final Verdict STAYS = new Verdict(Optional.empty(), Map.of());
  }

  private final Map<String, SpeakerReport> reachable = new HashMap<>();
  private final SpeakerPresences speakers;
  private final Plan previous;
  private final Set<ServiceKey> withoutClients;
  private final Map<String, MoveEffects.Side> sides = new HashMap<>();

  MoveGate(PlacementInput input, SpeakerPresences speakers) {
    this.speakers = speakers;
    previous = input.previous();
    withoutClients = input.pods().starting();
    input.speakers().stream()
        .filter(report -> !report.unreachable())
        .forEach(report -> reachable.put(report.node(), report));
  }

  /**
   * Returns the first of the proposals that passes.
   *
   * @param owner the node through which the address's clients are connected; empty if there is none
   */
  Verdict decide(EvaluatedAddress address, Optional<String> owner, List<Proposal> proposals) {
    if (proposals.isEmpty()) {
      return Verdict.STAYS;
    }
    Map<MoveReason, List<Effect>> refused = new HashMap<>();
    for (Proposal proposal : proposals) {
      MoveReason reason = proposal.reason();
      List<EligibleNode> passed = new ArrayList<>();
      List<List<Effect>> harms = new ArrayList<>();
      for (EligibleNode target : proposal.targets()) {
        if (owner.isEmpty() || reason.harm() == MoveReason.Harm.ANY) {
          passed.add(target);
        } else if (mayLeave(reason, owner.get())
            && isReachable(target.node())
            && !target.failsCheck()) {
          List<Effect> harm = unaccepted(reason, address, owner.get(), target);
          harms.add(harm);
          if (harm.isEmpty()) {
            passed.add(target);
          }
        }
      }
      if (proposal.due() && !passed.isEmpty()) {
        return new Verdict(
            Optional.of(new Proposal(reason, passed, true, proposal.explanation())), refused);
      }
      refused.put(
          reason, harms.stream().min(Comparator.comparingInt(List::size)).orElse(List.of()));
    }
    return new Verdict(Optional.empty(), refused);
  }

  /** Returns whether a move may begin. Only a suspicion does not wait for the owner's speaker. */
  private boolean mayLeave(MoveReason reason, String owner) {
    return isReachable(owner) || reason.isSuspicion();
  }

  private List<Effect> unaccepted(
      MoveReason reason, EvaluatedAddress address, String owner, EligibleNode target) {
    return effects(address, owner, target).stream()
        .filter(
            effect ->
                switch (reason.harm()) {
                  case ANY -> false;
                  case UNAVOIDABLE ->
                      effect.kind() == SessionKind.TCP && !side(owner).rings().isEmpty();
                  case NONE -> true;
                })
        .toList();
  }

  /**
   * Returns what the clients of an address notice if it moves from {@code owner} to {@code target}.
   * They notice nothing while the successors of lost pods are starting, because no connection works
   * then.
   */
  List<Effect> effects(EvaluatedAddress address, String owner, EligibleNode target) {
    if (address.isUsedOnlyBy(withoutClients)) {
      return List.of();
    }
    return MoveEffects.of(
        address.users().stream().map(AddressUser::service).toList(),
        MoveEffects.Route.between(
            side(owner),
            side(target.node()),
            previous.assignment(address.address()).stream()
                .flatMap(planned -> planned.formerOwners().stream())
                .map(this::side)
                .toList(),
            address.address().family(),
            target.links(),
            address.isSpread()));
  }

  /** Returns whether the node has a live speaker, even an unreachable one, or stand-ins. */
  boolean hasSpeaker(String node) {
    return speakers.reported().containsKey(node);
  }

  /** Returns whether the node has a live speaker that the allocator can reach. */
  boolean isReachable(String node) {
    return reachable.containsKey(node);
  }

  private MoveEffects.Side side(String node) {
    return sides.computeIfAbsent(
        node,
        unused -> {
          Optional<NodeRulesStatus> rules =
              Optional.ofNullable(reachable.get(node)).flatMap(SpeakerReport::nodeRules);
          return new MoveEffects.Side(
              node,
              DataPlane.of(node, reachable),
              rules.map(NodeRulesStatus::rings).orElse(List.of()),
              rules.isEmpty() && isReachable(node)
                  ? Optional.of(MoveEffects.Side.rulesOff(node))
                  : rules
                      .filter(status -> !status.settled() && !status.problem().isEmpty())
                      .map(status -> MoveEffects.Side.rulesFail(node, status.problem())));
        });
  }
}
