package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import io.herald.lab.scenario.ContestedAddress;

/** F12: a host that is not a node holds the address that the next Service would get. */
final class OtherHostHoldsAddress {
  private static final String SERVICE = "contested";

  private OtherHostHoldsAddress() {}

  static Scenario scenario() {
    return new Scenario(
        "F12",
        "another host holds an address of the pool",
        Target.worst("never announced; the Service gets another (ms until it answers)", 5000),
        /* runs= */ 5,
        Scenario.Setup.NEW_CLUSTER,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    // Each run has a new cluster, which allocates the pool's first address first.
    var seen =
        ContestedAddress.play(
            stage.lab(), Stage.address(0), SERVICE, () -> stage.workload().service(SERVICE));
    return Outcome.of(seen.millis())
        .withSent(seen.questions().sent())
        .withMoves(seen.answers().moves())
        .withTwoAnswerers(seen.answers().doubleAnsweredMillis())
        .withViolations(seen.violations());
  }
}
