package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.Lab;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Adds many spread Services with policy Local, half of each IP family. It leaves a node without
 * power.
 */
record ManyServicesCase(Workload workload, PacketCost cost, ChangeCases changes, Results results) {
  /** The size of the pool, and of the range of node ports for health checks, allow this many. */
  static final int MAX_SERVICES = 2000;

  /** The measurement varies by about this much between runs. */
  private static final int NOISE_PERCENT = 20;

  private static final int ROUNDS = 3;
  private static final Duration SETTLING_TIME = Duration.ofSeconds(2);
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
    compare("before and " + what, few, many, NOISE_PERCENT);
    compareServedRules(what);
    changes.timeOutage("another node powers off, " + what, changes.other());
  }

  /**
   * The states alternate, because the machine's speed drifts. The rules for dead pods exist only
   * during a failure.
   */
  private void compareServedRules(String what) {
    var node = changes.announcer().namespace();
    var virtual = new HashMap<Target, Double>();
    var ordinary = new HashMap<Target, Double>();
    var without = new HashMap<Target, Double>();
    for (int i = 0; i < ROUNDS; i++) {
      FixedNeighborCase.useVirtualMacs(workload, true);
      keepLowest(virtual);
      // The rules stay for ten minutes, as if only other Services had the annotation.
      FixedNeighborCase.useVirtualMacs(workload, false);
      keepLowest(ordinary);
      node.run(
              "nft",
              "delete table netdev herald-mac; add table inet herald-ping { flags dormant; }")
          .orThrow("nft");
      keepLowest(without);
      node.run("nft", "add table inet herald-ping").orThrow("nft");
    }
    compare("without and with the rules for ping and virtual MACs, " + what, without, ordinary, 10);
    compare("without these rules, and to a virtual MAC, " + what, without, virtual, 10);
  }

  private void keepLowest(Map<Target, Double> costs) {
    Threads.sleep(SETTLING_TIME);
    cost.measure().forEach((target, nanos) -> costs.merge(target, nanos, Math::min));
  }

  private void compare(
      String what, Map<Target, Double> before, Map<Target, Double> after, int maxPercent) {
    results.add(
        "CPU per packet " + what + ", ns",
        "at most " + maxPercent + "% more",
        target ->
            before.containsKey(target)
                ? Value.of(
                    100 * after.get(target) <= (100 + maxPercent) * before.get(target),
                    "%.0f, %.0f",
                    before.get(target),
                    after.get(target))
                : Value.NOT_APPLICABLE);
  }

  private static String address(int number) {
    return number % 2 == 0
        ? "192.168." + (16 + number / 256) + "." + number % 256
        : "fd00:192:168:1::1:" + Integer.toHexString(number);
  }
}
