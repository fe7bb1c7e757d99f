package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * F9: three nodes with the API server are partitioned from two others, and the client can reach
 * both sides. There must be one answerer per side, and only one soon after the partition heals.
 */
final class Partition {

  private static final int MAJORITY = 3;

  /**
   * The time for each side to detect the partition. Until then, the other side's addresses have no
   * answerer on that side.
   */
  private static final Duration SPLITTING = Duration.ofSeconds(2);

  private static final Duration HEALING = Duration.ofSeconds(1);
  private static final Duration OBSERVATION = Duration.ofSeconds(5);

  /** The client's stopwatch stores every answer, so it cannot observe for 15 minutes. */
  private static final Duration MAX_OBSERVATION = Duration.ofMinutes(2);

  private Partition() {}

  static Scenario scenario(String id, Duration length) {
    return new Scenario(
        id,
        "partition 3/2 for " + length.toSeconds() + " s",
        Target.worst(
            "≤ 1 answerer a side; one in all ≤ 1 s after healing; nothing allocated lost or twice",
            HEALING.toMillis()),
        /* runs= */ 1,
        Scenario.Setup.EXACTLY_FIVE_NODES,
        (stage, number) -> run(stage, length));
  }

  private static Outcome run(Stage stage, Duration length) {
    var lab = stage.lab();
    var majority = hosts(lab.nodes().subList(0, MAJORITY));
    majority.add(lab.host("api"));
    var minority = hosts(lab.nodes().subList(MAJORITY, lab.nodes().size()));
    var victim = stage.victim(node -> minority.contains(node.host()));
    var before = Set.copyOf(stage.addresses().values());
    Outcome outcome;
    try {
      Runnable cut = () -> lab.lan().partition(majority, minority);
      if (length.compareTo(MAX_OBSERVATION) > 0) {
        cut.run();
        Sleep.during(length.minus(MAX_OBSERVATION));
        outcome = cutAndHeal(stage, victim, majority, minority, () -> {}, MAX_OBSERVATION);
      } else {
        outcome = cutAndHeal(stage, victim, majority, minority, cut, length);
      }
    } finally {
      lab.lan().heal();
    }
    stage.settle();
    var after = stage.addresses().keySet().stream().map(stage::currentAddress).toList();
    return outcome
        .must(Set.copyOf(after).equals(before), "addresses changed: " + before + " " + after)
        .must(Set.copyOf(after).size() == after.size(), "an address was given twice: " + after);
  }

  private static Outcome cutAndHeal(
      Stage stage,
      Stage.Victim victim,
      List<Host> majority,
      List<Host> minority,
      Runnable cut,
      Duration length) {
    var lab = stage.lab();
    try (var watch = Watch.start(lab, victim.addresses())) {
      cut.run();
      Sleep.during(SPLITTING);
      long split = System.nanoTime();
      Sleep.during(length);
      var during = lab.client().answers(victim.addresses().get(0), split);
      lab.lan().heal();
      long healed = System.nanoTime();
      Sleep.during(HEALING);
      long settled = System.nanoTime();
      Sleep.during(OBSERVATION);
      long answerers = watch.answerers(settled);
      var observed = watch.stop();
      // During the partition the client can reach both sides, so two answerers are correct.
      double two =
          victim.addresses().stream()
              .mapToDouble(a -> lab.client().answers(a, healed).doubleAnsweredMillis())
              .max()
              .orElseThrow();
      var macs = during.stretches().stream().map(s -> s.mac()).collect(Collectors.toSet());
      return Outcome.of(two, observed)
          .withTwoAnswerers(two)
          .with("longest outage of a client that hears both sides", observed.outageMillis())
          .must(of(minority, macs) <= 1, "two answerers on the smaller side")
          .must(of(majority, macs) <= 1, "two answerers on the larger side")
          .must(answerers == 1, answerers + " answerers 1 s after healing");
    }
  }

  private static List<Host> hosts(List<Node> nodes) {
    return nodes.stream().map(Node::host).collect(Collectors.toCollection(ArrayList::new));
  }

  private static long of(List<Host> hosts, Set<String> macs) {
    return hosts.stream().filter(host -> macs.contains(host.addresses().mac())).count();
  }
}
