package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.Lab;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The cases with {@code count} more spread Services, with policy Local and in both IP families. */
record ManyServicesCase(
    Workload workload, PacketCost cost, ChangeCases changes, Results results, int count) {
  /**
   * The sizes of the pool and of the node port range for health checks allow this many Services.
   */
  static final int MAX_SERVICES = 2000;

  /** The measurement varies by about this much between runs. */
  private static final int NOISE_PERCENT = 20;

  private static final int GOAL_PERCENT = 10;
  private static final String PING_TABLE = "inet herald-ping";
  private static final String MAC_TABLE = "netdev herald-mac";
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  void compareCost() {
    var few = cost.measure();
    addServices();
    compare("before and " + title(), few, cost.measure(), NOISE_PERCENT);
  }

  void powerOff() {
    // The node that has returned is still loading its rules.
    awaitRules();
    changes.timeOutage("another node powers off, " + title(), changes.other());
    changes.other().powerOn();
  }

  private String title() {
    return String.format(Locale.ROOT, "with %,d more spread Services", count);
  }

  /** The Services remain for later cases. */
  private void addServices() {
    if (workload.api().get(path(0)).isEmpty()) {
      for (int i = 0; i < count; i++) {
        var service = Workload.service("many-" + i, Policy.Local, true, List.of(address(i)));
        workload.api().create(Workload.SERVICES, service);
      }
    }
    awaitRules();
  }

  private void awaitRules() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int i = 0; i < count; i++) {
      var path = path(i);
      Lab.poll(
          path + " to be spread",
          Duration.ofNanos(deadline - System.nanoTime()),
          () -> workload.api().get(path).filter(Workload::isSpread));
    }
    workload.announceFrom(changes.announcer(), Target.ON_LAN);
    workload.awaitServing(Target.ON_LAN, workload.nodeNames());
    // The speakers and kube-proxy are still loading the last rules.
    Threads.sleep(Duration.ofSeconds(10));
  }

  /** The rules for dead pods are not measured, because they exist only during a failure. */
  void compareServedRules() {
    addServices();
    // The rules stay for ten minutes after this, and the speaker no longer rewrites them.
    FixedNeighborCase.useVirtualMacs(workload, Target.ON_LAN, true);
    FixedNeighborCase.useVirtualMacs(workload, Target.ON_LAN, false);
    Function<Target, String> own = target -> changes.announcer().host().addresses().mac();
    var client = new FixedNeighborCase(workload, changes);
    try {
      var costs =
          cost.measure(
              List.of(
                  () -> {
                    client.pin(own);
                    enable(PING_TABLE, false);
                    enable(MAC_TABLE, false);
                  },
                  () -> enable(PING_TABLE, true),
                  () -> enable(MAC_TABLE, true),
                  () -> client.pin(FixedNeighborCase::virtualMac)));
      var without = costs.get(0);
      compare(
          "without and with the rules for ping, " + title(), without, costs.get(1), GOAL_PERCENT);
      compare(
          "as before, if another address has a virtual MAC", without, costs.get(2), GOAL_PERCENT);
      compare("as before, if this address has a virtual MAC", without, costs.get(3), GOAL_PERCENT);
    } finally {
      client.unpin();
    }
  }

  /** Measures the rules of a new installation. It ends spreading, so it is the last case. */
  void compareNodeRules() {
    workload.kubectl("annotate services --all " + Workload.ANNOTATION + "-");
    Function<String, String> nft =
        command -> changes.announcer().namespace().run("nft", command).orThrow("nft " + command);
    workload.awaitNoSpreading();
    workload.awaitRings();
    var tables =
        nft.apply("list tables")
            .lines()
            .filter(line -> line.contains(" herald-"))
            .map(line -> line.replace("table ", ""))
            .toList();
    var costs =
        cost.measureOrdinary(
            List.of(
                () -> tables.forEach(table -> enable(table, false)),
                () -> tables.forEach(table -> enable(table, true))));
    compare("without and with the node rules", costs.get(0), costs.get(1), 10);
  }

  private void enable(String table, boolean enabled) {
    var command = "add table " + table + (enabled ? "" : " { flags dormant; }");
    changes.announcer().namespace().run("nft", command).orThrow("nft " + command);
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

  private static String path(int number) {
    return Workload.SERVICES + "/many-" + number;
  }

  private static String address(int number) {
    return number % 2 == 0
        ? "192.168." + (16 + number / 256) + "." + number % 256
        : "fd00:192:168:1::1:" + Integer.toHexString(number);
  }
}
