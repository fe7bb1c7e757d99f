package io.herald.commands.operator;

import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.Node;
import io.herald.actors.snapshot.Service;
import io.herald.allocator.placement.Refusal;
import io.herald.allocator.placement.Unannounced;
import io.herald.commands.preview.AllocatorDecisions;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * States whether a node may announce a Service. Pure.
 *
 * @param may "yes", "no", "if no other can" or "unknown"
 * @param reason empty if the answer is "yes"
 */
public record NodeEligibility(String node, String may, String reason) {

  /** These causes concern nodes; the others concern the Service. */
  private static final Set<Unannounced.Cause> NODE_CAUSES =
      EnumSet.of(
          Unannounced.Cause.NO_SUCH_INTERFACE,
          Unannounced.Cause.NO_USABLE_INTERFACE,
          Unannounced.Cause.NO_ELIGIBLE_NODE,
          Unannounced.Cause.NODE_CHECK_FAILED,
          Unannounced.Cause.NO_NODE_IN_SUBNET);

  private static final String LAST_RESORT = "if no other can";

  /** Returns one entry per node, or none if the Service has no address. */
  public static List<NodeEligibility> of(
      Service service, AllocatorDecisions cluster, Speakers speakers) {
    if (service.ingress().isEmpty()) {
      return List.of();
    }
    Map<String, String> problems = new TreeMap<>();
    cluster
        .facts()
        .snapshot()
        .nodes()
        .keySet()
        .forEach(node -> problems.put(node, "it has no speaker"));
    Attendance attendance = speakers.attendance();
    List<String> reporting = speakers.reports().stream().map(SpeakerReport::node).toList();
    for (SpeakerView view : speakers.all()) {
      boolean mayWork = view.answers() || attendance.isUnknown(view.node());
      problems.put(view.node(), mayWork ? "" : "its speaker does not answer");
      if (view.answers() && !reporting.contains(view.node())) {
        problems.put(view.node(), "its speaker has not joined the others");
      }
    }
    problems.putAll(DepartingNodes.describeStandIns(speakers));
    problems.putAll(speakers.deadNodes());
    speakers.failedNodes().values().stream()
        .filter(failed -> service.ingress().stream().anyMatch(failed::affects))
        .forEach(failed -> problems.put(failed.node(), failed.line()));
    problems.putAll(attendance.down());
    Optional<String> ofService =
        cluster
            .unannounced(service.key())
            .filter(why -> !NODE_CAUSES.contains(why.cause()))
            .map(why -> reason(why, service, cluster));
    Map<String, Refusal> refusals = new TreeMap<>();
    service.ingress().forEach(address -> refusals.putAll(cluster.refusals(address)));
    return problems.entrySet().stream()
        .map(
            entry -> {
              String node = entry.getKey();
              if (!entry.getValue().isEmpty()) {
                return new NodeEligibility(node, "no", entry.getValue());
              }
              if (attendance.isUnknown(node)) {
                return new NodeEligibility(node, "unknown", "its speaker cannot be reached");
              }
              if (ofService.isPresent()) {
                return new NodeEligibility(node, "no", ofService.get());
              }
              return refusals.containsKey(node)
                  ? new NodeEligibility(node, "no", refusals.get(node).toString())
                  : eligible(node, service, cluster);
            })
        .toList();
  }

  /** Prefers the message for an address, which is shorter. */
  private static String reason(Unannounced why, Service service, AllocatorDecisions cluster) {
    return service.ingress().stream()
        .flatMap(address -> cluster.unannounced(address).stream())
        .findFirst()
        .orElse(why)
        .message();
  }

  private static NodeEligibility eligible(
      String node, Service service, AllocatorDecisions cluster) {
    Node known = cluster.facts().snapshot().nodes().get(node);
    if (known != null && known.isExcluded() && !cluster.facts().settings().ignoreExcludeLabel()) {
      return new NodeEligibility(node, LAST_RESORT, Refusal.EXCLUDED.toString());
    }
    if (known != null && known.isRetiring()) {
      return new NodeEligibility(node, LAST_RESORT, "it has the label " + Node.RETIRING_LABEL);
    }
    return cluster.lacksLocalPods(service, node)
        ? new NodeEligibility(
            node, LAST_RESORT, "trafficDistribution is PreferSameNode, and no pod is ready there")
        : new NodeEligibility(node, "yes", "");
  }
}
