package io.herald.cluster.nodefailures;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ControlPlane;
import io.herald.cluster.ProxyMode;
import io.herald.cluster.RealCluster;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.node.Node;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench control-plane}. */
@Command(
    name = "bench control-plane",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs etcd and the control plane on all three nodes of a real Kubernetes, powers each node off in turn while it announces all addresses, and measures what clients lose.",
      "",
      "A round takes some three minutes. Leaves a page as target/bench/control-plane.md, and the logs beside it."
    })
public final class ControlPlaneCommand implements Callable<Integer> {
  private static final String NAME = "control-plane";

  /** Longer than Kubernetes takes to notice a dead node by itself. */
  private static final Duration MAX_WATCH = Duration.ofSeconds(90);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(4);
  private static final String CONTROLLERS_LEASE =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
  private static final String API_SERVERS =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";

  @Mixin private BenchOptions bench = new BenchOptions();

  @Option(
      names = "--skip-dead-pods",
      split = ",",
      paramLabel = "LAYOUT",
      description =
          "instead, install with NET_ADMIN and power off the leading control plane node, in some of ${COMPLETION-CANDIDATES}")
  private List<DeadPodsCase.Layout> layouts = List.of();

  @Option(
      names = "--proxy-mode",
      paramLabel = "MODE",
      description = "kube-proxy's mode (default: ${DEFAULT-VALUE})")
  private ProxyMode mode = ProxyMode.iptables;

  private final Machine machine = Machine.now();

  /** Each failure, with the leaders that died with the node. */
  private final Map<Results.Failure, List<String>> failures = new LinkedHashMap<>();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new ControlPlaneCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    bench.validate();
    if (!layouts.isEmpty()) {
      var rows = new ArrayList<DeadPodsCase.Result>();
      for (var layout : layouts) {
        rows.addAll(DeadPodsCase.run(layout, mode, bench));
      }
      System.out.println(
          Report.of(NAME + "-" + mode, machine, DeadPodsCase.page(rows), rows).write());
      return 0;
    }
    var options = new ClusterOptions(3, mode, List.of(bench.image()), "").withControlPlaneOnNodes();
    var pods = new PodWatch();
    try (var cluster = RealCluster.start(options);
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()));
        var ignored = pods.start(api)) {
      try {
        bench.install(cluster, "base");
        var measurements = new Measurements(cluster, WebServices.start(cluster), pods);
        for (int round = 0; round < bench.rounds(); round++) {
          cluster.nodes().forEach(node -> measure(measurements, api, node));
        }
      } finally {
        cluster.keepLogs(Files.createDirectories(Report.folder().resolve(NAME + "-logs")));
      }
    }
    System.out.println(write());
    return 0;
  }

  private void measure(Measurements measurements, ClusterApi api, Node node) {
    int servers = measurements.cluster().nodes().size();
    Lab.poll(
        "all API servers in the Service kubernetes",
        RECOVERY_TIMEOUT,
        () -> api.get(API_SERVERS).filter(slice -> slice.path("endpoints").size() == servers));
    measurements.awaitBaseline(() -> measurements.services().gatherOn(node));
    var leaders = leadersOn(api, node);
    System.err.printf("%tT  %s loses power%n", LocalTime.now(), node);
    var failure = measurements.failure(Row.POWER, node, MAX_WATCH);
    if (failure.allocator()) {
      leaders.add("allocator");
    }
    failures.put(failure, leaders);
    write();
  }

  static List<String> leadersOn(ClusterApi api, Node node) {
    var leaders = new ArrayList<String>();
    if (ControlPlane.leadsEtcd(node.host())) {
      leaders.add("etcd");
    }
    var holder =
        api.get(CONTROLLERS_LEASE).map(lease -> Json.text(lease, "spec", "holderIdentity"));
    if (holder.orElse("").startsWith(node.name() + "_")) {
      leaders.add("controller manager");
    }
    return leaders;
  }

  private String write() {
    var all = List.copyOf(failures.keySet());
    var page =
        "Seconds since the node lost power; the leaders that were on it are in parentheses. Each address gets 10 requests a second, with a timeout of 1 s.\n\n"
            + Results.failureTable(all, this::title);
    var data =
        all.stream()
            .map(failure -> Map.of("failure", failure, "leaders", failures.get(failure)))
            .toList();
    return Report.of(NAME, machine, page, data).write();
  }

  private String title(Results.Failure failure) {
    var leaders = failures.getOrDefault(failure, List.of());
    return "%s (%s)"
        .formatted(failure.node(), leaders.isEmpty() ? "none" : String.join(", ", leaders));
  }
}
