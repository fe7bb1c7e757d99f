package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.Lab;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;

/**
 * Adds many spread Services with policy Local, half of each IP family. It leaves a node without
 * power.
 */
record ManyServicesCase(Workload workload, PacketCost cost, ChangeCases changes, Results results) {
  /** The size of the pool, and of the range of node ports for health checks, allow this many. */
  static final int MAX_SERVICES = 2000;

  /** The measurement varies by about this factor between runs. */
  private static final double NOISE = 1.2;

  private static final int ROUNDS = 3;
  private static final Duration SETTLING_TIME = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  void run(int count) {
    var few = cost.measure();
    for (int i = 0; i < count; i++) {
      workload
          .api()
          .create(
              Workload.SERVICES,
              Workload.service("many-" + i, Policy.Local, true, List.of(address(i))));
    }
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int i = 0; i < count; i++) {
      var path = Workload.SERVICES + "/many-" + i;
      Lab.poll(
          path + " to be spread",
          Duration.ofNanos(deadline - System.nanoTime()),
          () -> workload.api().get(path).filter(Workload::isSpread));
    }
    workload.announceFrom(changes.announcer(), Target.ON_LAN);
    workload.awaitServing(Target.ON_LAN, workload.nodeNames());
    // The speakers and kube-proxy are still loading the last rules.
    Threads.sleep(Duration.ofSeconds(10));
    var many = cost.measure();
    var what = String.format(Locale.ROOT, "with %,d more spread Services", count);
    results.add(
        "CPU per packet before and " + what + ", ns",
        "at most 20% more",
        target ->
            few.containsKey(target)
                ? Value.of(
                    many.get(target) <= NOISE * few.get(target),
                    "%.0f, %.0f",
                    few.get(target),
                    many.get(target))
                : Value.NOT_APPLICABLE);
    compareServedRules(what);
    changes.timeOutage("another node powers off, " + what, changes.other());
  }

  /**
   * The two states alternate, because the machine's speed drifts. The rules for dead pods exist
   * only during a failure.
   */
  private void compareServedRules(String what) {
    var node = changes.announcer().namespace();
    var without = new HashMap<Target, Double>();
    var with = new HashMap<Target, Double>();
    for (int i = 0; i < ROUNDS; i++) {
      FixedNeighborCase.useVirtualMacs(workload, false);
      Threads.sleep(SETTLING_TIME);
      node.run(
              "nft",
              "add table netdev herald-mac; delete table netdev herald-mac; add table inet herald-ping { flags dormant; }")
          .orThrow("nft");
      cost.measure().forEach((target, nanos) -> without.merge(target, nanos, Math::min));
      node.run("nft", "add table inet herald-ping").orThrow("nft");
      FixedNeighborCase.useVirtualMacs(workload, true);
      Threads.sleep(SETTLING_TIME);
      cost.measure().forEach((target, nanos) -> with.merge(target, nanos, Math::min));
    }
    results.add(
        "CPU per packet without and with ping and virtual MACs, " + what + ", ns",
        "at most 10% more",
        target ->
            with.containsKey(target)
                ? Value.of(
                    with.get(target) <= 1.1 * without.get(target),
                    "%.0f, %.0f",
                    without.get(target),
                    with.get(target))
                : Value.NOT_APPLICABLE);
  }

  private static String address(int number) {
    return number % 2 == 0
        ? "192.168." + (16 + number / 256) + "." + number % 256
        : "fd00:192:168:1::1:" + Integer.toHexString(number);
  }
}
