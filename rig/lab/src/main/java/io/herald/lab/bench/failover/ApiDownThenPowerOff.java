package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import io.herald.lab.network.Sleep;
import java.time.Duration;

/** F6: the API server is down when a node powers off; later it returns and nothing changes. */
final class ApiDownThenPowerOff {
  /** The outage is longer than the allocator can hold the Lease without a renewal. */
  private static final Duration API_DOWN = Duration.ofSeconds(12);

  private static final Duration RECONCILED = Duration.ofSeconds(10);

  private ApiDownThenPowerOff() {}

  static Scenario scenario() {
    return new Scenario(
        "F6",
        "API server down, then the owner's node powers off",
        Target.OUTAGE.and("no restart; nothing moves when the API returns"),
        /* runs= */ 3,
        Scenario.Setup.THREE_NODES,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var victim = stage.victimBesideAllocator();
    long since = System.nanoTime();
    stage.lab().controlPlane().stop();
    try {
      Sleep.during(API_DOWN);
      return PowerOff.run(
          stage,
          victim,
          false,
          checks -> {
            var before = stage.owners();
            stage.lab().controlPlane().start();
            Sleep.during(RECONCILED);
            var after = stage.owners();
            checks.must(
                after.equals(before), "owners changed when the API returned: " + before + after);
            checks.must(stage.log().count("starting", since) == 0, "a speaker restarted meanwhile");
          });
    } finally {
      stage.lab().controlPlane().start();
    }
  }
}
