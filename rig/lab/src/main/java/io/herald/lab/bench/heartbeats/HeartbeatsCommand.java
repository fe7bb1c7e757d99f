package io.herald.lab.bench.heartbeats;

import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench heartbeats}. */
@Command(
    name = "heartbeats",
    mixinStandardHelpOptions = true,
    description = "What the hello costs with growing numbers of peers.")
public final class HeartbeatsCommand extends Benchmark {
  private static final int MAX_NODES = 250;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      defaultValue = "3,10,50,100",
      description = "with how many nodes (default: ${DEFAULT-VALUE})")
  private List<Integer> nodes = List.of();

  @Option(
      names = "--window",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description = "how long CPU time and datagrams are counted (default: ${DEFAULT-VALUE})")
  private int windowSeconds;

  @Override
  protected ReportPage measure() {
    if (nodes.stream().anyMatch(n -> n < 2 || n > MAX_NODES)) {
      throw new LabException("--nodes: each must be from 2 to " + MAX_NODES);
    }
    var heartbeats = new ArrayList<HeartbeatCost>();
    try (var lab = Lab.start(LabOptions.defaults().withoutSpeakers().withoutClient())) {
      var where = lab.nodes().get(0).namespace();
      var scale = new HeartbeatScale(where, Duration.ofSeconds(windowSeconds));
      for (int size : nodes) {
        heartbeats.add(scale.measure(size, true));
        heartbeats.add(scale.measure(size, false));
        System.err.println("hello with " + size + " nodes measured");
      }
    }
    return new HeartbeatsPage(List.copyOf(heartbeats));
  }
}
