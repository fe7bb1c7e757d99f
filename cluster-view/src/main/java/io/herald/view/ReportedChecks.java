package io.herald.view;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.DataPlane;
import io.herald.model.report.DataPlane.Feature;
import io.herald.model.report.DataPlane.Support;
import io.herald.model.report.ServiceProxies;
import io.herald.model.report.ServiceProxies.Proxy;
import io.herald.model.report.SpeakerReport;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The results that the speakers report for their own nodes: whether the node passes the forwarding
 * check, in which other speakers send TCP SYNs to Services through it, and whether its kube-proxy
 * is healthy.
 */
public final class ReportedChecks {

  private static final int MAX_NAMED = 5;

  private final SortedMap<String, CheckReport> reports = new TreeMap<>();

  /** The nodes whose probes Cilium seems to drop, which another note reports. */
  private final Set<String> droppedByCilium = new HashSet<>();

  public ReportedChecks(Speakers speakers) {
    for (SpeakerView view : speakers.answering()) {
      if (view.document().rings().droppedByCilium()) {
        droppedByCilium.add(view.node());
      }
      view.document().speakers().stream()
          .filter(report -> report.node().equals(view.node()))
          .forEach(report -> reports.put(view.node(), report.checks()));
    }
  }

  ReportedChecks(List<SpeakerReport> current) {
    current.forEach(report -> reports.put(report.node(), report.checks()));
  }

  /** Returns the nodes for which the forwarding check cannot tell whether they forward traffic. */
  public List<String> unknown() {
    return nodes(report -> report.result() == Result.UNKNOWN);
  }

  /**
   * Returns a note for the user if the forwarding check cannot tell whether some nodes forward
   * traffic. This is a note and not a problem, because it is normal in some clusters, such as those
   * with one node. Where Cilium replaces kube-proxy, {@link #dataPlaneLimits} says so instead.
   */
  public Optional<String> note() {
    List<String> unknown =
        unknown().stream()
            .filter(node -> !dataPlane(node).replacesKubeProxy() && !droppedByCilium.contains(node))
            .toList();
    if (unknown.isEmpty()) {
      return Optional.empty();
    }
    String nodes =
        unknown.size() > MAX_NAMED ? unknown.size() + " nodes" : String.join(", ", unknown);
    // A missing clusterCIDR affects all nodes, and a node counts as broken only if another works.
    boolean hasWorked =
        !nodes(report -> report.result() == Result.WORKS || report.result() == Result.BROKEN)
            .isEmpty();
    String causes =
        hasWorked
            ? "The check works on other nodes. Look for a firewall, a Wi-Fi extender, another network, or a second host with the node's IP address."
            : "This is normal with one node, an eBPF data plane, or a firewall between the nodes. Otherwise, set kube-proxy's clusterCIDR to the pod network.";
    return Optional.of(
        "Note: the result of the forwarding check is unknown for "
            + nodes
            + ", so lost kube-proxy rules would move no address. "
            + causes);
  }

  /** Returns a problem for each node whose service proxy is down while another node's works. */
  public List<Problem> kubeProxies() {
    return ServiceProxies.of(reports).down().entrySet().stream()
        .map(down -> proxyDown(down.getKey(), down.getValue()))
        .toList();
  }

  private static Problem proxyDown(String node, Proxy proxy) {
    return Problem.degraded(
        ProblemCode.KUBE_PROXY_DOWN,
        node,
        "its %s is not healthy, so it gets no new addresses, and loses those whose pods change"
            .formatted(proxy.title()),
        "read the logs of %s on that node, and check that it serves /healthz on TCP port %d"
            .formatted(proxy.title(), proxy.healthPort()));
  }

  public DataPlane dataPlane(String node) {
    return DataPlane.of(reports.getOrDefault(node, CheckReport.NONE), reports.values());
  }

  /**
   * Describes each eBPF data plane in the cluster, with the features that it prevents or may
   * prevent. The texts begin in lower case.
   */
  public List<String> dataPlaneLimits() {
    return reports.keySet().stream()
        .map(this::dataPlane)
        .distinct()
        .filter(plane -> plane == DataPlane.CALICO_EBPF || plane.replacesKubeProxy())
        .map(
            plane ->
                "the data plane is %s (docs/limits.md#data-planes).%s%s"
                    .formatted(
                        plane.title(),
                        features(plane, Support.NO, "These features are off"),
                        features(
                            plane,
                            Support.MAYBE,
                            "These features may not work, so Herald does not rely on them")))
        .toList();
  }

  private static String features(DataPlane plane, Support support, String heading) {
    List<String> titles =
        Stream.of(Feature.values())
            .filter(feature -> plane.support(feature) == support)
            .map(Feature::title)
            .toList();
    return titles.isEmpty() ? "" : " " + heading + ": " + String.join("; ", titles) + ".";
  }

  public boolean has(String node, Result result) {
    return reports.getOrDefault(node, CheckReport.NONE).result() == result;
  }

  private List<String> nodes(Predicate<CheckReport> wanted) {
    return reports.keySet().stream().filter(node -> wanted.test(reports.get(node))).toList();
  }
}
