package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.report.MoveEffects.Effect;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides to which nodes a cordoned node may hand over an address. Only the addresses that the node
 * has owned ever since it was cordoned can move. A cordon is not always followed by a reboot, so an
 * address moves only if no client notices.
 *
 * <p>The same condition applies to a retiring node, which {@code herald drain --wait} has given the
 * label {@code herald.io/retiring}. Such a node keeps the addresses that cannot move unnoticed, and
 * serves their existing clients. An instance is valid for one run of {@link Placement}.
 */
final class CordonHandOver {

  private final Map<String, Node> nodes;
  private final HarmlessMoves moves;

  CordonHandOver(Map<String, Node> nodes, HarmlessMoves moves) {
    this.nodes = nodes;
    this.moves = moves;
  }

  /**
   * Returns the nodes to which {@code owner} may hand over the address because it is cordoned or
   * has the label {@code herald.io/retiring}. No client notices a move to these nodes. The list is
   * empty if the address must stay.
   *
   * <p>An owner that is only cordoned does not hand over to a node that was cordoned at the same
   * time, so that uncordoning that node moves nothing.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    if (evaluated.retiring(owner).isPresent()) {
      return RankedNodes.avoidingCordons(moves.targets(evaluated, owner));
    }
    return Optional.ofNullable(nodes.get(owner)).flatMap(Node::cordon).stream()
        .filter(cordon -> cordon.addresses().contains(evaluated.address()))
        .flatMap(
            cordon ->
                moves.targets(evaluated, owner).stream()
                    .filter(target -> !cordon.overlapping().contains(target.node())))
        .toList();
  }

  /**
   * Returns a {@code NodeCordoned} event for each Service at an address that has moved away from a
   * cordoned node.
   */
  static Stream<Event> movedEvents(PlacedAddress placed, String allocatorNode) {
    String message = "IP \"%s\" has moved: %s".formatted(placed.address(), placed.reason());
    return events(placed, EventReason.NODE_CORDONED, message, allocatorNode);
  }

  /**
   * Returns a {@code StaysOnCordonedNode} event with the reason for each Service at an address
   * whose owner is cordoned. There are none for any other address.
   */
  Stream<Event> stayEvents(PlacedAddress placed, String allocatorNode) {
    return placed.owner().map(owner -> nodes.get(owner.node())).filter(Node::unschedulable).stream()
        .flatMap(
            owner ->
                events(
                    placed,
                    EventReason.STAYS_ON_CORDONED_NODE,
                    "IP \"%s\" stays on %s, which is cordoned, and its connections break if that node goes down: %s"
                        .formatted(
                            placed.address(), owner.name(), whyStays(placed.evaluated(), owner)),
                    allocatorNode));
  }

  private String whyStays(EvaluatedAddress evaluated, Node owner) {
    if (owner.cordon().isEmpty()) {
      return "Herald ignores the cordon, because the node rules cannot pass packets there or herald.node-rules.move-on-cordon is false";
    }
    if (evaluated.users().stream()
        .anyMatch(
            user ->
                Annotations.preferredNode(user.service())
                    .filter(owner.name()::equals)
                    .isPresent())) {
      return "the annotation " + ServiceAnnotation.PREFERRED_NODE.key() + " names the node";
    }
    if (evaluated.eligibleNodes().podNode().filter(owner.name()::equals).isPresent()) {
      return "all pods are on the node";
    }
    return evaluated.eligibleNodes().best().stream()
        .filter(
            target ->
                !target.node().equals(owner.name()) && !target.cordoned() && !target.failsCheck())
        .map(target -> moves.effects(evaluated, owner.name(), target))
        .min(Comparator.comparingInt(List::size))
        .map(
            effects ->
                effects.isEmpty()
                    ? "the address came to the node after the cordon, or the other nodes were cordoned with it"
                    : "clients would notice a move; "
                        + effects.stream().map(Effect::text).collect(Collectors.joining("; ")))
        .orElse("no other node is as well suited");
  }

  private static Stream<Event> events(
      PlacedAddress placed, EventReason reason, String message, String allocatorNode) {
    return placed.evaluated().users().stream()
        .map(
            user ->
                new Event(
                    user.service().ref(),
                    Event.Type.NORMAL,
                    reason,
                    message,
                    Event.SPEAKER,
                    allocatorNode));
  }
}
