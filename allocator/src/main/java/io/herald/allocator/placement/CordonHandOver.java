package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides to which nodes a cordoned node may hand an address over. A cordon is not always followed
 * by a reboot, so the address moves only if its clients notice nothing. Valid for one placement.
 */
final class CordonHandOver {

  private final Map<String, Node> nodes;
  private final Map<String, SpeakerReport> reachable;

  CordonHandOver(PlacementInput input) {
    nodes = input.snapshot().nodes();
    reachable =
        input.speakers().stream()
            .filter(report -> !report.unreachable())
            .collect(
                Collectors.toMap(SpeakerReport::node, report -> report, (first, second) -> first));
  }

  /**
   * Returns the nodes of the highest rank that would keep the owner's connections. The list is
   * empty if the address stays.
   */
  List<Contender> targets(Verdict verdict, String owner) {
    return Optional.ofNullable(nodes.get(owner)).flatMap(Node::cordon).stream()
        .filter(cordon -> cordon.addresses().contains(verdict.address()))
        .filter(cordon -> reachable.containsKey(owner) && hasOnlyMovableTraffic(verdict))
        .flatMap(
            cordon ->
                verdict.contenders().best().stream()
                    .filter(target -> !cordon.overlapping().contains(target.node())))
        .filter(target -> !target.failsCheck() && passesPackets(target, verdict.address(), owner))
        .toList();
  }

  private static boolean hasOnlyMovableTraffic(Verdict verdict) {
    return verdict.demands().stream().map(Demand::service).allMatch(Service::keepsFlowsInAMove);
  }

  private boolean passesPackets(Contender target, IpAddress address, String owner) {
    SpeakerReport report = reachable.get(target.node());
    return report != null
        && RingReport.allReach(report.rings(), target.links(), address.family(), owner);
  }

  /** Returns an event for each Service of an address that was handed over. */
  static Stream<Event> events(Placed placed, String allocatorNode) {
    String message = "IP \"%s\" has moved: %s".formatted(placed.address(), placed.reason());
    return placed.verdict().demands().stream()
        .map(
            demand ->
                new Event(
                    demand.service().ref(),
                    Event.Type.NORMAL,
                    "NodeCordoned",
                    message,
                    Event.SPEAKER,
                    allocatorNode));
  }
}
