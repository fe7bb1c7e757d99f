package io.herald.placement.owners;

import io.herald.model.report.DataPlane;
import io.herald.model.report.MoveEffects;
import io.herald.model.report.MoveEffects.Effect;
import io.herald.model.report.MoveEffects.Route;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides to which nodes an address can move without any client noticing. An optional move, such as
 * one for balance, may go only to such a node. An instance is valid for one run of {@link
 * Placement}.
 */
final class HarmlessMoves {

  private final Map<String, SpeakerReport> reachable;
  private final Map<String, DataPlane> dataPlanes = new HashMap<>();

  HarmlessMoves(List<SpeakerReport> speakers) {
    reachable =
        speakers.stream()
            .filter(report -> !report.unreachable())
            .collect(
                Collectors.toMap(SpeakerReport::node, report -> report, (first, second) -> first));
  }

  /**
   * Returns the nodes to which the address can move from {@code owner} without any client noticing;
   * see {@link #effects}. Only nodes that have the highest rank and pass their health checks are
   * included.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    return evaluated.eligibleNodes().best().stream()
        .filter(target -> !target.failsCheck() && passesPackets(evaluated, owner, target))
        .filter(target -> effects(evaluated, owner, target).isEmpty())
        .toList();
  }

  /**
   * Returns what the clients of an address notice if it moves from {@code owner} to {@code target}.
   */
  List<Effect> effects(EvaluatedAddress evaluated, String owner, EligibleNode target) {
    Optional<String> obstacle =
        passesPackets(evaluated, owner, target)
            ? Optional.empty()
            : Optional.of("no other node has verified that it can forward packets to " + owner);
    return MoveEffects.of(
        evaluated.users().stream().map(AddressUser::service).toList(),
        new Route(dataPlane(owner), dataPlane(target.node()), obstacle, evaluated.isSpread()));
  }

  /** Returns whether the node's rules pass packets to other nodes on any network. */
  boolean hasRings(String node) {
    return reachable.containsKey(node) && !reachable.get(node).rings().isEmpty();
  }

  private boolean passesPackets(EvaluatedAddress evaluated, String owner, EligibleNode target) {
    SpeakerReport report = reachable.get(target.node());
    return report != null
        && reachable.containsKey(owner)
        && RingReport.allReach(report.rings(), target.links(), evaluated.address().family(), owner);
  }

  private DataPlane dataPlane(String node) {
    return dataPlanes.computeIfAbsent(node, unused -> DataPlane.of(node, reachable));
  }
}
