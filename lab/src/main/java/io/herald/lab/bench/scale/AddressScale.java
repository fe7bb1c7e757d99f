package io.herald.lab.bench.scale;

import io.herald.lab.bench.ManyServices;
import io.herald.lab.bench.ProcessSample;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
    var usages = usages();
    var allocator = stage.awaitCluster(TIMEOUT);
    var takeover = services.takeover(allocator);
    stage.awaitCluster(TIMEOUT);
    var allocatorName = allocator.name();
    return new AddressCost(
        addresses,
        coldStart,
        takeover.addresses(),
        takeover.millis(),
        changes,
        most(usages, allocatorName, Usage::privateMb),
        Objects.requireNonNull(usages.get(allocatorName)).privateMb(),
        most(usages, allocatorName, Usage::cpuShare),
        Objects.requireNonNull(usages.get(allocatorName)).cpuShare());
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

  private record Usage(double privateMb, double cpuShare) {}

  private Map<String, Usage> usages() {
    var lab = stage.lab();
    Sleep.during(settle);
    var before = new LinkedHashMap<String, ProcessSample>();
    lab.nodes().forEach(node -> before.put(node.name(), usage(node)));
    Sleep.during(window);
    var usages = new LinkedHashMap<String, Usage>();
    for (var node : lab.nodes()) {
      var after = usage(node);
      var earlier = Objects.requireNonNull(before.get(node.name()));
      usages.put(node.name(), new Usage(after.privateMb(), after.cpuShareSince(earlier)));
    }
    return usages;
  }

  private ProcessSample usage(Node node) {
    return ProcessSample.of(stage.lab().speaker(node).pid());
  }

  private static double most(
      Map<String, Usage> usages, String allocator, ToDoubleFunction<Usage> value) {
    return usages.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(allocator))
        .mapToDouble(entry -> value.applyAsDouble(entry.getValue()))
        .max()
        .orElse(0);
  }
}
