package io.herald.cluster.comparison;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ImageArchive;
import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.Workload;
import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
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
      "It takes about 25 minutes, and writes target/bench/comparison.md with the logs beside it."
          + " The exit status is 0 if every row was measured, and otherwise 1."
    })
public final class ComparisonCommand implements Callable<Integer> {
  private static final String NAME = "comparison";

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Row> only = EnumSet.allOf(Row.class);

  @Mixin private BenchOptions bench = new BenchOptions();

  private final Machine machine = Machine.now();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new ComparisonCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    bench.validate();
    progress("starting a cluster");
    try (var cluster =
            RealCluster.start(ClusterOptions.usual().withImages(List.of(bench.image())));
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()))) {
      try {
        var version = cluster.kubectl("get", "--raw", "/version").orThrow("reading the version");
        var results =
            new Results(
                ImageArchive.name(cluster, bench.image()),
                Json.text(Json.read(version), "gitVersion"),
                new ArrayList<>());
        progress("installing Herald");
        bench.install(cluster, "overlays/node-rules");
        measure(Measurements.start(new Workload(cluster, api)), results);
        System.out.println(System.lineSeparator() + write(results));
        return results.allMeasured() ? 0 : 1;
      } finally {
        cluster.keepLogs(Files.createDirectories(Report.folder().resolve(NAME + "-logs")));
      }
    }
  }

  private void measure(Measurements measurements, Results results) {
    for (var row : only.stream().sorted().toList()) {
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
