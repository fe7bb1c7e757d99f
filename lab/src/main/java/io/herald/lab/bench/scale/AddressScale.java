package io.herald.lab.bench.scale;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.bench.BenchLabs;
import io.herald.lab.bench.ManyServices;
import io.herald.lab.bench.ProcessSample;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** A lab of three nodes that is measured with increasing numbers of addresses. Not thread-safe. */
final class AddressScale implements AutoCloseable {
  private static final int NODES = 3;
  private static final int PLAN_CHANGES = 5;

  /** The API server and the allocator need a while to process thousands of Services. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Lab lab;
  private final Workload workload;
  private final ManyServices services;
  private final Expectations expect;
  private final Duration settle;
  private final Duration window;

  private AddressScale(Lab lab, Duration settle, Duration window) {
    this.lab = lab;
    this.settle = settle;
    this.window = window;
    workload = new Workload(lab);
    services = new ManyServices(lab, workload, TIMEOUT);
    expect = new Expectations(lab, TIMEOUT);
  }

  /**
   * Starts the lab.
   *
   * @param settle the idle time before memory and processor time are sampled
   * @param window how long processor time is measured
   */
  static AddressScale open(Duration settle, Duration window) {
    return BenchLabs.start(
        BenchLabs.wideLan(NODES),
        lab -> {
          var scale = new AddressScale(lab, settle, window);
          scale.workload.pool("10.20.100.0-10.20.139.255");
          scale.workload.pods(TIMEOUT);
          scale.awaitWhole();
          return scale;
        });
  }

  private Node awaitWhole() {
    expect.awaitMembers(NODES);
    expect.awaitReady();
    return workload.awaitAllocator(TIMEOUT);
  }

  /**
   * Measures with the given number of addresses.
   *
   * @param addresses at least as many as in the previous call
   */
  AddressCost measure(int addresses) {
    var owners = services.grow(addresses, awaitWhole());
    double coldStart = coldStart(owners);
    var changes = planChanges();
    var usages = usages();
    var allocator = awaitWhole();
    owners = services.awaitAnnounced(allocator);
    var victim = services.mostLoaded(owners, allocator);
    var lost = ManyServices.addressesOf(victim, owners);
    long off = lab.powerOff(victim);
    double takeover = services.awaitClaims(lost, off, victim.host().addresses().mac());
    lab.powerOn(victim);
    awaitWhole();
    var allocatorName = allocator.name();
    return new AddressCost(
        addresses,
        coldStart,
        lost.size(),
        takeover,
        changes,
        most(usages, allocatorName, Usage::privateMb),
        Objects.requireNonNull(usages.get(allocatorName)).privateMb(),
        most(usages, allocatorName, Usage::cpuShare),
        Objects.requireNonNull(usages.get(allocatorName)).cpuShare());
  }

  /** Kills all speakers and starts them at the same time. */
  private double coldStart(Map<String, String> owners) {
    lab.nodes().forEach(node -> lab.speaker(node).kill());
    long since = System.nanoTime();
    lab.nodes().stream().map(lab::speaker).forEach(Daemon::start);
    double millis = services.awaitClaims(owners.keySet(), since, "");
    awaitWhole();
    return millis;
  }

  private List<Double> planChanges() {
    var millis = new ArrayList<Double>();
    for (int i = 0; i < PLAN_CHANGES; i++) {
      var name = "one-more-" + i;
      long since = System.nanoTime();
      workload.lightService(name, lab.nodes().get(0));
      var address = workload.awaitAddress(name, TIMEOUT);
      var claim = Lab.poll(address + " on the wire", TIMEOUT, () -> first(address, since));
      millis.add((claim.at() - since) / 1e6);
      workload.delete(name);
      awaitGone(address);
    }
    return millis;
  }

  private Optional<Claim> first(String address, long since) {
    return Optional.ofNullable(services.claims(List.of(address), since, "").get(address));
  }

  private void awaitGone(String address) {
    Lab.poll(
        "nobody announcing " + address,
        TIMEOUT,
        () ->
            Optional.of(lab.client().whoHas(address, Duration.ofMillis(40)))
                .filter(report -> report.answerers() == 0));
  }

  private record Usage(double privateMb, double cpuShare) {}

  private Map<String, Usage> usages() {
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
    return ProcessSample.of(lab.speaker(node).pid());
  }

  private static double most(
      Map<String, Usage> usages, String allocator, ToDoubleFunction<Usage> value) {
    return usages.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(allocator))
        .mapToDouble(entry -> value.applyAsDouble(entry.getValue()))
        .max()
        .orElse(0);
  }

  @Override
  public void close() {
    lab.close();
  }
}
