package io.herald.commands.explain;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.allocator.explain.ServiceAnswer.Eligibility;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Service;
import io.herald.view.DepartingNodes;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the table in {@code herald explain} that says whether each node may announce a Service. It
 * starts from the allocator's answer, and overrides it for nodes that are down, fail a health check
 * or lack a working speaker.
 */
public final class NodeEligibility {

  private NodeEligibility() {}

  /** Returns one entry per node, or none if the Service has no address. */
  public static List<Eligibility> of(Service service, ServiceAnswer decision, Speakers speakers) {
    if (service.ingress().isEmpty() || decision.nodes().isEmpty()) {
      return List.of();
    }
    Map<String, String> problems = new TreeMap<>();
    decision.nodes().forEach(eligibility -> problems.put(eligibility.node(), "it has no speaker"));
    SpeakerStatuses statuses = speakers.statuses();
    List<String> reporting = speakers.reports().stream().map(SpeakerReport::node).toList();
    for (SpeakerView view : speakers.all()) {
      boolean mayWork = view.answers() || statuses.isUnknown(view.node());
      problems.put(view.node(), mayWork ? "" : "its speaker does not answer");
      if (view.answers() && !reporting.contains(view.node())) {
        problems.put(view.node(), "its speaker has not joined the other speakers");
      }
    }
    problems.putAll(DepartingNodes.describeStandIns(speakers));
    problems.putAll(speakers.deadNodes());
    speakers.failedNodes().values().stream()
        .filter(failed -> service.ingress().stream().anyMatch(failed::affects))
        .forEach(failed -> problems.put(failed.node(), failed.line()));
    problems.putAll(statuses.down());
    Map<String, Eligibility> all = new TreeMap<>();
    decision.nodes().forEach(eligibility -> all.put(eligibility.node(), eligibility));
    problems.forEach(
        (node, problem) -> {
          if (!problem.isEmpty()) {
            all.put(node, new Eligibility(node, "no", problem));
          } else if (statuses.isUnknown(node)) {
            all.put(node, new Eligibility(node, "unknown", "its speaker cannot be reached"));
          }
        });
    return List.copyOf(all.values());
  }
}
