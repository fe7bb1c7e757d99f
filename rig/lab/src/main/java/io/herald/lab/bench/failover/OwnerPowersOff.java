package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;

/** F1: the owner's node powers off; the allocator is elsewhere. */
final class OwnerPowersOff {

  private OwnerPowersOff() {}

  static Scenario scenario() {
    return new Scenario(
        "F1",
        "owner's node powers off",
        Target.OUTAGE,
        /* runs= */ 20,
        Scenario.Setup.THREE_AND_FIVE_NODES,
        OwnerPowersOff::run);
  }

  private static Outcome run(Stage stage, int number) {

    return PowerOff.run(stage, stage.victimBesideAllocator(), number == 0, checks -> {});
  }
}
