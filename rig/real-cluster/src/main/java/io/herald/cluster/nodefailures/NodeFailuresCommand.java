package io.herald.cluster.nodefailures;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.RealCluster;
import io.herald.lab.ClusterApi;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.LabException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench node-failures}. */
@Command(
    name = "bench node-failures",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Makes the announcing node of a real Kubernetes fail in several ways, and measures what"
          + " clients lose. Plays the harmless events that look similar, and counts moved addresses,"
          + " marked pods and cut connections. Measures the CPU of a speaker at rest.",
      "",
      "It takes some fifteen minutes. Leaves a page as target/bench/node-failures.md, and the logs"
          + " beside it. Exit status 0 when every row was measured, 1 when one could not be."
    })
public final class NodeFailuresCommand implements Callable<Integer> {
  private static final String NAME = "node-failures";
  private static final int SHORTEST_WATCH_SECONDS = 5;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Row> only = EnumSet.allOf(Row.class);

  @Mixin private BenchOptions bench = new BenchOptions();

  @Option(
      names = "--seconds",
      defaultValue = "30",
      description =
          "the longest watch of a failure; it ends earlier when the addresses have moved and no"
              + " request was lost for 5 s (default: ${DEFAULT-VALUE})")
  private int seconds;

  @Option(
      names = "--cluster-network",
      description = "run every row with a separate cluster network, not only the two that need it")
  private boolean clusterNetwork;

  @Option(names = "--node-rules", description = "install Herald with the node rules")
  private boolean nodeRules;

  private final Machine machine = Machine.now();
  private final Results results = Results.empty();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new NodeFailuresCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (seconds < SHORTEST_WATCH_SECONDS) {
      throw new LabException("--seconds: at least " + SHORTEST_WATCH_SECONDS);
    }
    bench.validate();
    for (boolean separate : List.of(false, true)) {
      var rows =
          only.stream()
              .sorted()
              .filter(row -> (clusterNetwork || row.needsClusterNetwork()) == separate)
              .toList();
      if (!rows.isEmpty()) {
        run(rows, separate);
      }
    }
    System.out.println(write());
    return results.errors().isEmpty() ? 0 : 1;
  }

  private void run(List<Row> rows, boolean separate) throws Exception {
    progress("starting a cluster" + (separate ? " with a separate cluster network" : ""));
    var options =
        ClusterOptions.usual().withImages(List.of(bench.image())).withClusterNetwork(separate);
    var pods = new PodWatch();
    try (var cluster = RealCluster.start(options);
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()));
        var ignored = pods.start(api)) {
      bench.install(cluster, nodeRules ? "overlays/node-rules" : "base");
      measure(new Measurements(cluster, WebServices.start(cluster), pods), rows);
      var logs = Report.folder().resolve(NAME + "-logs").resolve(separate ? "two-networks" : "lan");
      cluster.keepLogs(Files.createDirectories(logs));
    }
  }

  private void measure(Measurements measurements, List<Row> rows) {
    for (int i = 0; i < rows.size(); i++) {
      var row = rows.get(i);
      progress(row + ": " + row.description());
      try {
        if (row == Row.REST) {
          results.restPercent().putAll(measurements.rest());
        } else if (row.isFalseAlarm()) {
          results.falseAlarms().add(measurements.falseAlarm(row));
        } else {
          for (int round = 0; round < bench.rounds(); round++) {
            results.failures().add(measurements.failure(row, Duration.ofSeconds(seconds)));
          }
        }
      } catch (LabException e) {
        // The cluster is in an unknown state, so later rows would only wait for their timeouts.
        results.errors().add(rows.subList(i, rows.size()) + ": " + e.getMessage());
        return;
      } finally {
        write();
      }
    }
  }

  private String write() {
    return Report.of(NAME, machine, results.page(), results).write();
  }

  private static void progress(String text) {
    System.err.printf("%tT  %s%n", LocalTime.now(), text);
  }
}
