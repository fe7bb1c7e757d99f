package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;

/** F2: the node that runs the allocator and the shard coordinator powers off. */
final class AllocatorPowersOff {
  private static final double ALLOCATION_LIMIT_MILLIS = 5_000;

  private AllocatorPowersOff() {}

  static Scenario scenario() {
    return new Scenario(
        "F2",
        "the owner that also allocates powers off",
        Target.OUTAGE.and("allocation again ≤ 5 s"),
        /* runs= */ 5,
        Scenario.Setup.THREE_AND_FIVE_NODES,
        AllocatorPowersOff::run);
  }

  private static Outcome run(Stage stage, int number) {
    var allocator = stage.allocator();
    var victim = stage.victim(node -> node == allocator);
    long since = System.nanoTime();
    return PowerOff.run(
        stage,
        victim,
        number == 0,
        checks -> {
          double millis = Allocating.millisUntilAgain(stage, since);
          checks.figure("allocates again", millis);
          checks.must(
              millis <= ALLOCATION_LIMIT_MILLIS,
              String.format("allocated again only after %.1f s", millis / 1000));
        });
  }
}
