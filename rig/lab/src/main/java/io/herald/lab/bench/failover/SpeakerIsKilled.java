package io.herald.lab.bench.failover;

import static io.herald.lab.scenario.OwnerFailure.SPEAKER_KILLED;

import io.herald.lab.bench.Stage;
import java.time.Duration;

/** F3: the speaker's process gets SIGKILL while its node keeps forwarding. */
final class SpeakerIsKilled {
  private static final Duration AFTERMATH = Duration.ofSeconds(2);

  private SpeakerIsKilled() {}

  static Scenario scenario() {
    return new Scenario(
        "F3",
        "speaker gets SIGKILL, its node lives",
        new Target(
            "others answer in its name ≤ 100 ms median, ≤ 200 ms worst; nothing moves or is lost",
            100,
            200),
        /* runs= */ 5,
        Scenario.Setup.THREE_AND_FIVE_NODES,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var victim = stage.victimBesideAllocator();
    Observed observed;
    try (var watch = Watch.start(stage.lab(), victim.addresses());
        var failure = stage.fail(victim, SPEAKER_KILLED, AFTERMATH)) {
      observed = watch.stop();
    }
    stage.settle();
    return Outcome.of(observed.questionGapMillis(), observed)
        .withViolations(observed.violations(SPEAKER_KILLED));
  }
}
