package io.herald.lab.bench.latency;

import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.LabException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench latency}. */
@Command(
    name = "latency",
    mixinStandardHelpOptions = true,
    description =
        "From 'kubectl apply' of a Service to the first answer for its address, and where the time"
            + " goes. The target is a median below 500 ms over 20 Services.")
public final class LatencyCommand extends Benchmark {
  private static final int MAX_SERVICES = 200;

  @Option(
      names = "--services",
      paramLabel = "N",
      defaultValue = "20",
      description = "how many Services, one after the other (default: ${DEFAULT-VALUE})")
  private int services;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "how many nodes (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Override
  protected ReportPage measure() {
    if (services < 1 || services > MAX_SERVICES) {
      throw new LabException("--services: must be from 1 to " + MAX_SERVICES);
    }
    var timelines = new ArrayList<Timeline>();
    try (var stage = Stage.open(nodes, /* services= */ 0)) {
      var bench = new LatencyBench(stage.lab(), stage.workload());
      for (int i = 0; i < services; i++) {
        timelines.add(bench.measure("service-" + (i + 1), Stage.address(i)));
      }
    }
    return new LatencyPage(nodes, List.copyOf(timelines));
  }
}
