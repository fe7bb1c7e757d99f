package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Decides to which nodes an address can move without any client noticing. An optional move, such as
 * one for balance, may go only to such a node. An instance is valid for one run of {@link
 * Placement}.
 */
final class HarmlessMoves {
  private final Map<String, SpeakerReport> reachable;

  HarmlessMoves(List<SpeakerReport> speakers) {
    reachable =
        speakers.stream()
            .filter(report -> !report.unreachable())
            .collect(
                Collectors.toMap(SpeakerReport::node, report -> report, (first, second) -> first));
  }

  /**
   * Returns the nodes of the highest rank that pass their health checks, and have verified that
   * they can pass packets to {@code owner}. The list is empty if a Service at the address has
   * clients that a move could take to another pod.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    boolean movable =
        reachable.containsKey(owner)
            && evaluated.users().stream()
                .map(AddressUser::service)
                .allMatch(Service::keepsFlowsInAMove);
    return movable
        ? evaluated.eligibleNodes().best().stream()
            .filter(
                target -> !target.failsCheck() && passesPackets(target, evaluated.address(), owner))
            .toList()
        : List.of();
  }

  private boolean passesPackets(EligibleNode target, IpAddress address, String owner) {
    SpeakerReport report = reachable.get(target.node());
    return report != null
        && RingReport.allReach(report.rings(), target.links(), address.family(), owner);
  }
}
