package io.herald.lab.bench.scale;

import io.herald.lab.bench.ManyServices;
import io.herald.lab.bench.ProcessSample;
import io.herald.lab.bench.ProcessSample.Usage;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** Measures a stage with increasing numbers of addresses. Not thread-safe. */
final class AddressScale {
  private static final int PLAN_CHANGES = 5;

  /** The API server and the allocator need a while to process thousands of Services. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Stage stage;
  private final ManyServices services;
  private final Duration settle;
  private final Duration window;

  /**
   * @param settle the idle time before memory and processor time are sampled
   * @param window how long processor time is measured
   */
  AddressScale(Stage stage, Duration settle, Duration window) {
    this.stage = stage;
    this.settle = settle;
    this.window = window;
    services = stage.many(TIMEOUT);
  }

  /**
   * Measures with the given number of addresses.
   *
   * @param addresses at least as many as in the previous call
   */
  AddressCost measure(int addresses) {
    var owners = services.grow(addresses, stage.awaitCluster(TIMEOUT));
    double coldStart = coldStart(owners);
    var changes = planChanges();
    Sleep.during(settle);
    var lab = stage.lab();
    var usages = ProcessSample.watch(lab.nodes(), node -> lab.speaker(node).pid(), window);
    var allocator = stage.awaitCluster(TIMEOUT);
    var takeover = services.takeover(allocator);
    stage.awaitCluster(TIMEOUT);
    var ofAllocator = Objects.requireNonNull(usages.get(allocator));
    var ofOthers = lab.nodes().stream().filter(node -> node != allocator).map(usages::get).toList();
    return new AddressCost(
        addresses,
        coldStart,
        takeover.addresses(),
        takeover.millis(),
        changes,
        most(ofOthers, usage -> usage.memory().privateMb()),
        ofAllocator.memory().privateMb(),
        most(ofOthers, Usage::cpuShare),
        ofAllocator.cpuShare());
  }

  /** Kills all speakers and starts them at the same time. */
  private double coldStart(Map<String, String> owners) {
    var lab = stage.lab();
    lab.nodes().forEach(node -> lab.speaker(node).kill());
    long since = System.nanoTime();
    lab.nodes().stream().map(lab::speaker).forEach(Daemon::start);
    double millis = services.awaitClaims(owners.keySet(), since, "");
    stage.awaitCluster(TIMEOUT);
    return millis;
  }

  private List<Double> planChanges() {
    var workload = stage.workload();
    var millis = new ArrayList<Double>();
    for (int i = 0; i < PLAN_CHANGES; i++) {
      var name = "one-more-" + i;
      long since = System.nanoTime();
      workload.lightService(name, stage.lab().nodes().get(0));
      var address = List.of(workload.awaitAddress(name, TIMEOUT));
      millis.add(services.awaitClaims(address, since, ""));
      workload.delete(name);
      stage.awaitSilence(address, TIMEOUT);
    }
    return millis;
  }

  private static double most(List<Usage> usages, ToDoubleFunction<Usage> value) {
    return usages.stream().mapToDouble(value).max().orElse(0);
  }
}
