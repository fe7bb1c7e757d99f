package io.herald.lab.bench.failover;

import static io.herald.lab.scenario.OwnerFailure.SPEAKER_PAUSED;

import io.herald.lab.bench.Stage;
import io.herald.lab.network.Sleep;
import java.time.Duration;

/** F8: the owner's speaker hangs for 2 s and then resumes. */
final class OwnerIsPaused {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration SETTLING = Duration.ofSeconds(2);
  private static final Duration OBSERVATION = Duration.ofSeconds(8);

  private OwnerIsPaused() {}

  static Scenario scenario() {
    return new Scenario(
        "F8",
        "owner's speaker hangs for 2 s",
        // The node keeps forwarding, so only clients without a cache entry have to wait.
        new Target(
            "nothing moves or is lost; a new client is answered within the pause",
            PAUSE.toMillis(),
            PAUSE.toMillis()),
        /* runs= */ 5,
        Scenario.Setup.THREE_NODES,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var victim = stage.victimBesideAllocator();
    Outcome outcome;
    try (var watch = Watch.start(stage.lab(), victim.addresses())) {
      stage.fail(victim, SPEAKER_PAUSED, PAUSE).close();
      Sleep.during(SETTLING);
      long settled = System.nanoTime();
      Sleep.during(OBSERVATION);
      long answerers = watch.answerers(settled);
      var observed = watch.stop();
      outcome =
          Outcome.of(observed.questionGapMillis(), observed)
              .must(answerers == 1, answerers + " answerers 2 s after it went on")
              .withViolations(observed.violations(SPEAKER_PAUSED));
    }
    stage.settle();
    return outcome;
  }
}
