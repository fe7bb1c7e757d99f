package io.herald.commands.doctor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.PodReach;
import io.herald.model.report.ReachComparison;
import io.herald.model.state.StateDocument.PodProbe;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Finds nodes that announce addresses, but cannot reach the pods on other nodes. The speakers send
 * TCP probes to the examined Services through each node, and this class compares which pods answer
 * them.
 */
final class PodNetworkCheck {

  private PodNetworkCheck() {}

  /**
   * Returns a warning for each announcing node whose pod network seems broken. It is not an error,
   * because a NetworkPolicy can block the probes in the same way.
   */
  static List<Problem> findings(Speakers speakers) {
    ReachComparison comparison = compare(speakers);
    return speakers.answering().stream()
        .filter(view -> !view.announced().isEmpty() || !view.routes().isEmpty())
        .flatMap(
            view ->
                Stream.of(IpFamily.values())
                    .flatMap(family -> comparison.brokenNetwork(view.node(), family).stream())
                    .limit(1)
                    .map(deficit -> finding(view.node(), deficit)))
        .toList();
  }

  /**
   * Collects which pods answer the probes through each node, for each probed address. If several
   * speakers probe the same node, the best result counts.
   */
  private static ReachComparison compare(Speakers speakers) {
    ReportedChecks checks = new ReportedChecks(speakers);
    SortedMap<String, Map<IpAddress, PodReach>> byNode = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      for (PodProbe probe : view.document().podProbes()) {
        // Count probes that no pod answered only if the node's health check shows that it forwards
        // Service traffic. Otherwise a firewall or kube-proxy is as likely a cause as the pod
        // network.
        Stream.of(PodReach.values())
            .filter(reach -> reach.label().equals(probe.reach()))
            .filter(reach -> reach != PodReach.SILENT || checks.has(probe.node(), Result.WORKS))
            .forEach(
                reach ->
                    byNode
                        .computeIfAbsent(probe.node(), unused -> new HashMap<>())
                        .merge(
                            IpAddress.parse(probe.address()),
                            reach,
                            BinaryOperator.maxBy(Comparator.<PodReach>naturalOrder())));
      }
    }
    return new ReachComparison(byNode);
  }

  private static Problem finding(String node, ReachComparison.Deficit deficit) {
    return Problem.warning(
        ProblemCode.POD_NETWORK_BROKEN,
        node,
        "its pod network seems broken: probes for %s that are sent through it reach no pod on another node, and get more answers through %s"
            .formatted(deficit.address(), deficit.reference()),
        "check the network plugin, the routes and the firewall on that node, and the Service's"
            + " NetworkPolicies; \"kubectl herald drain\" moves the node's addresses");
  }
}
