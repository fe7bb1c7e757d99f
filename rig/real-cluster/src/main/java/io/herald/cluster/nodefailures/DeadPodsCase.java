package io.herald.cluster.nodefailures;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.Network;
import io.herald.cluster.ProxyMode;
import io.herald.cluster.RealCluster;
import io.herald.lab.ClusterApi;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Powers off the node that announces the addresses and leads the control plane. A surviving node's
 * NodePort, which Herald's rules do not affect, shows how kube-proxy behaves without Herald at the
 * same time.
 */
final class DeadPodsCase {
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final Duration WATCH = Duration.ofSeconds(30);

  /** The number of nodes, and how many of them run the control plane. */
  enum Layout {
    ONE_OF_TWO(1, 2),
    ONE_OF_THREE(1, 3),
    THREE_OF_THREE(3, 3);

    private final int controlPlane;
    private final int nodes;

    Layout(int controlPlane, int nodes) {
      this.controlPlane = controlPlane;
      this.nodes = nodes;
    }

    @Override
    public String toString() {
      return controlPlane + "-of-" + nodes;
    }
  }

  record Result(Layout layout, String target, ProbeResult seen) {}

  private DeadPodsCase() {}

  static List<Result> run(Layout layout, ProxyMode mode, BenchOptions bench) throws IOException {
    var options =
        new ClusterOptions(
            layout.nodes,
            mode,
            List.of(bench.image()),
            "",
            false,
            layout.controlPlane,
            Network.PLAIN);
    try (var cluster = RealCluster.start(options);
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()))) {
      bench.install(cluster, "overlays/spread");
      var services = WebServices.start(cluster);
      services.gatherOnOneNode();
      Node leader =
          cluster.nodes().stream()
              .limit(layout.controlPlane)
              .filter(
                  node ->
                      layout.controlPlane == 1
                          || ControlPlaneCommand.leadersOn(api, node)
                              .contains("controller manager"))
              .findFirst()
              .orElseThrow();
      new Measurements(cluster, services, new PodWatch())
          .awaitBaseline(() -> services.gatherOn(leader));
      Node survivor =
          cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
      int nodePort =
          api.get("/api/v1/namespaces/default/services/web")
              .orElseThrow()
              .at("/spec/ports/0/nodePort")
              .asInt();
      var targets =
          new TreeMap<>(
              Map.of(
                  "IPv4",
                  ProbeSpec.tcp(Target.CLUSTER_IPV4.address(), Target.WEB_PORT),
                  "IPv6",
                  ProbeSpec.tcp(Target.CLUSTER_IPV6.address(), Target.WEB_PORT),
                  "NodePort",
                  ProbeSpec.tcp(survivor.host().addresses().ipv4(), nodePort)));
      long fault = leader.powerOff();
      Sleep.during(GRACE.minusNanos(System.nanoTime() - fault));
      var probes = new TreeMap<String, RunningProbe>();
      targets.forEach(
          (name, spec) -> probes.put(name, cluster.client().start(spec.every(50).timeout(10_000))));
      Sleep.during(WATCH);
      var results = new ArrayList<Result>();
      probes.forEach((name, probe) -> results.add(new Result(layout, name, probe.stop())));
      return results;
    }
  }

  static String page(List<Result> results) {
    var table =
        new MarkdownTable(
            "control plane nodes", "target", "failed", "99th percentile, ms", "slowest, ms");
    for (Result row : results) {
      table.row(
          row.layout(),
          row.target(),
          row.seen().lost() + " of " + row.seen().sent(),
          Math.round(row.seen().p99LatencyMillis()),
          Math.round(row.seen().maxLatencyMillis()));
    }
    return "Requests under policy Cluster, from 2 s after the power failure on, with a timeout of 10 s.\n\n"
        + table;
  }
}
