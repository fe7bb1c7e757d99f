package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import java.time.Duration;

/**
 * F11: a node with a third of 10,000 addresses dies. The value is the time until another node
 * claimed the last of them, according to the frames that the client sees.
 */
final class ManyAddresses {
  private static final int ADDRESSES = 10_000;

  /** The API server, the allocator and kube-proxy need a while to process thousands of Services. */
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  private ManyAddresses() {}

  static Scenario scenario() {
    return new Scenario(
        "F11",
        "one node dies with its share of 10,000 addresses",
        Target.worst("the last is announced again ≤ 2 s", 2000),
        // Ten thousand Services take minutes to create.
        /* runs= */ 1,
        Scenario.Setup.NEW_CLUSTER,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var services = stage.many(WAIT_TIMEOUT);
    services.grow(ADDRESSES, stage.allocator());
    var takeover = services.takeover(stage.allocator());
    stage.settle();
    return Outcome.of(takeover.millis())
        .withMoves(1)
        .with("addresses lost (number)", takeover.addresses());
  }
}
