package io.herald.speaker.status;

import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the answering speakers say about the forwarding check and kube-proxy on their own nodes. */
public final class ReportedChecks {

  private static final int MAX_NAMED = 5;

  private final SortedMap<String, CheckReport> reports = new TreeMap<>();

  public ReportedChecks(Speakers speakers) {
    for (SpeakerView view : speakers.answering()) {
      view.document().speakers().stream()
          .filter(report -> report.node().equals(view.node()))
          .forEach(report -> reports.put(view.node(), report.checks()));
    }
  }

  ReportedChecks(List<SpeakerReport> current) {
    current.forEach(report -> reports.put(report.node(), report.checks()));
  }

  /** The nodes for which the forwarding check has the result unknown. */
  public List<String> unknown() {
    return nodes(report -> report.result() == Result.UNKNOWN);
  }

  /** Says that the result is unknown, if it is. That is normal in some clusters, so no problem. */
  public Optional<String> note() {
    List<String> unknown = unknown();
    if (unknown.isEmpty()) {
      return Optional.empty();
    }
    String nodes =
        unknown.size() > MAX_NAMED ? unknown.size() + " nodes" : String.join(", ", unknown);
    return Optional.of(
        "Note: the result of the forwarding check is unknown for "
            + nodes
            + ", so lost kube-proxy rules would move no address. This is normal with one node, an"
            + " eBPF data plane, or a firewall between the nodes. Otherwise, set kube-proxy's"
            + " clusterCIDR to the pod network.");
  }

  /** The nodes whose kube-proxy is down. There are none in a cluster without kube-proxy. */
  public List<Problem> kubeProxies() {
    return nodes(report -> report.kubeProxy() == KubeProxy.HEALTHY).isEmpty()
        ? List.of()
        : nodes(report -> report.kubeProxy().isMissing()).stream()
            .map(
                node ->
                    Problem.degraded(
                        "KubeProxyDown",
                        node,
                        "its kube-proxy is not healthy, so it gets no new addresses",
                        "read the logs of kube-proxy on that node, and check that it serves /healthz on TCP port 10256"))
            .toList();
  }

  public boolean has(String node, Result result) {
    return reports.getOrDefault(node, CheckReport.NONE).result() == result;
  }

  private List<String> nodes(Predicate<CheckReport> wanted) {
    return reports.keySet().stream().filter(node -> wanted.test(reports.get(node))).toList();
  }
}
