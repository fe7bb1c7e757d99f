package io.herald.cluster.comparison;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ImageArchive;
import io.herald.cluster.Network;
import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.Workload;
import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench comparison}. */
@Command(
    name = "bench comparison",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures Herald's column of the comparison with MetalLB, on a real Kubernetes of three nodes"
          + " with the node rules: what clients lose when a node is silent, loses power or is"
          + " drained, what an idle speaker needs ten minutes after its start, and what the"
          + " clients of an application with one pod lose.",
      "",
      "With --network cilium or cilium-dsr, it measures the announcing node's power loss, with"
          + " Herald and with Cilium's own L2 announcements, and the CPU time of Herald's eBPF"
          + " program. That takes about twenty minutes.",
      "",
      "The whole comparison takes about 25 minutes, and writes target/bench/comparison.md with the logs beside it."
          + " The exit status is 0 if every row was measured, and otherwise 1."
    })
public final class ComparisonCommand implements Callable<Integer> {
  private static final String NAME = "comparison";

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Row> only = EnumSet.noneOf(Row.class);

  @Option(
      names = "--network",
      paramLabel = "PLUGIN",
      description = "one of ${COMPLETION-CANDIDATES}; see bin/cluster --help")
  private Network network = Network.PLAIN;

  @Mixin private BenchOptions bench = new BenchOptions();

  private final Machine machine = Machine.now();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new ComparisonCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    bench.validate();
    var rows = rows().stream().collect(Collectors.partitioningBy(Row::isWithoutHerald));
    var lines = new ArrayList<Results.Line>();
    var reports = new ArrayList<Results>();
    for (boolean withoutHerald : List.of(false, true)) {
      var chosen = rows.getOrDefault(withoutHerald, List.of());
      if (!chosen.isEmpty()) {
        reports.add(measureOnNewCluster(chosen, withoutHerald, lines));
      }
    }
    // The clusters share the lines, so each has the whole report.
    var results = reports.get(0);
    System.out.println(System.lineSeparator() + write(results));
    return results.allMeasured() ? 0 : 1;
  }

  /** Returns the chosen rows in their order, or by default all that the network allows. */
  List<Row> rows() {
    for (var row : only) {
      if (!row.runsOn(network)) {
        throw new LabException("--only: " + row + " is not measured with --network " + network);
      }
    }
    return Stream.of(Row.values())
        .filter(row -> only.isEmpty() ? row.runsOn(network) : only.contains(row))
        .toList();
  }

  private Results measureOnNewCluster(
      List<Row> rows, boolean withoutHerald, List<Results.Line> lines) throws IOException {
    progress("starting a cluster");
    var options = ClusterOptions.usual().withImages(List.of(bench.image())).withNetwork(network);
    try (var cluster = RealCluster.start(options);
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()))) {
      try {
        var version = cluster.kubectl("get", "--raw", "/version").orThrow("reading the version");
        var results =
            new Results(
                ImageArchive.name(cluster, bench.image()),
                Json.text(Json.read(version), "gitVersion"),
                network,
                lines);
        var workload = new Workload(cluster, api);
        if (withoutHerald) {
          measure(Measurements.startWithoutHerald(workload), rows, results);
        } else {
          progress("installing Herald");
          bench.install(cluster, "overlays/node-rules");
          measure(Measurements.start(workload), rows, results);
        }
        return results;
      } finally {
        var logs = NAME + (withoutHerald ? "-cilium-logs" : "-logs");
        cluster.keepLogs(Files.createDirectories(Report.folder().resolve(logs)));
      }
    }
  }

  private void measure(Measurements measurements, List<Row> rows, Results results) {
    for (var row : rows) {
      for (int round = 0; round < (row == Row.IDLE ? 1 : bench.rounds()); round++) {
        progress(row.toString());
        System.out.println(results.add(row, () -> measurements.measure(row)));
        write(results);
      }
    }
  }

  private String write(Results results) {
    return Report.of(NAME, machine, results.page(), results).write();
  }

  private static void progress(String text) {
    System.err.printf("%tT  %s%n", LocalTime.now(), text);
  }
}
