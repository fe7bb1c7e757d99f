package io.herald.lab.bench.scale;

import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench scale}. */
@Command(
    name = "scale",
    mixinStandardHelpOptions = true,
    description =
        "Cold start, takeover, plan change, memory and CPU with growing numbers of addresses, and"
            + " what the hello costs with growing numbers of peers.")
public final class ScaleCommand extends Benchmark {
  private static final int MAX_ADDRESSES = 9000;
  private static final int MAX_NODES = 250;

  private final List<AddressCost> costs = new ArrayList<>();
  private final List<HeartbeatCost> heartbeats = new ArrayList<>();

  @Option(
      names = "--addresses",
      paramLabel = "N",
      split = ",",
      defaultValue = "100,1000,3000",
      description = "with how many addresses, rising; 0 for none (default: ${DEFAULT-VALUE})")
  private List<Integer> addresses = List.of();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      defaultValue = "3,10,50,100",
      description = "the hello with how many nodes; 0 for none (default: ${DEFAULT-VALUE})")
  private List<Integer> nodes = List.of();

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "how long nothing changes before the window (default: ${DEFAULT-VALUE})")
  private int settleSeconds;

  @Option(
      names = "--window",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description = "how long CPU time and datagrams are counted (default: ${DEFAULT-VALUE})")
  private int windowSeconds;

  @Override
  protected ReportPage measure() {
    if (addresses.stream().anyMatch(n -> n < 0 || n > MAX_ADDRESSES)) {
      throw new LabException("--addresses: each must be from 0 to " + MAX_ADDRESSES);
    }
    if (nodes.stream().anyMatch(n -> n < 0 || n == 1 || n > MAX_NODES)) {
      throw new LabException("--nodes: each must be 0 or from 2 to " + MAX_NODES);
    }
    ClassArchive.make();
    measureHeartbeat(nodes.stream().filter(n -> n > 0).toList());
    measureAddresses(addresses.stream().filter(n -> n > 0).toList());
    return page();
  }

  private void measureHeartbeat(List<Integer> sizes) {
    if (sizes.isEmpty()) {
      return;
    }
    try (var lab = Lab.start(LabOptions.defaults().withoutSpeakers().withoutClient())) {
      var where = lab.nodes().get(0).namespace();
      var scale = new HeartbeatScale(where, Duration.ofSeconds(windowSeconds));
      for (int size : sizes) {
        heartbeats.add(scale.measure(size, true));
        heartbeats.add(scale.measure(size, false));
        System.err.println("hello with " + size + " nodes measured");
      }
    }
    save(page());
  }

  private void measureAddresses(List<Integer> sizes) {
    if (sizes.isEmpty()) {
      return;
    }
    var settle = Duration.ofSeconds(settleSeconds);
    try (var stage = Stage.open(/* nodes= */ 3, /* services= */ 0)) {
      var scale = new AddressScale(stage, settle, Duration.ofSeconds(windowSeconds));
      for (int size : sizes) {
        costs.add(scale.measure(size));
        System.err.println(costs.get(costs.size() - 1));
        save(page());
      }
    }
  }

  private ReportPage page() {
    return new ScalePage(List.copyOf(costs), List.copyOf(heartbeats));
  }
}
