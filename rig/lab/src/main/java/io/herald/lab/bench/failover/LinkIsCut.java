package io.herald.lab.bench.failover;

import static io.herald.lab.scenario.OwnerFailure.CABLE_PULLED;
import static io.herald.lab.scenario.OwnerFailure.NETWORK_CUT;

import io.herald.lab.bench.Stage;
import io.herald.lab.bench.Stage.Victim;
import io.herald.lab.network.Sleep;
import java.time.Duration;

/**
 * F4: the owner's link is cut and restored. In even runs the cable is pulled, so the owner sees the
 * carrier loss. In odd runs the network beyond the cable fails, so the only sign is the missing
 * traffic.
 */
final class LinkIsCut {
  private static final Duration LONG_CUT = Duration.ofSeconds(12);
  private static final Duration SHORT_CUT = Duration.ofSeconds(4);
  private static final Duration HEALING = Duration.ofSeconds(1);
  private static final Duration OBSERVATION = Duration.ofSeconds(2);

  private LinkIsCut() {}

  static Scenario scenario() {
    return new Scenario(
        "F4",
        "owner's link is cut for 12 s or 4 s",
        Target.OUTAGE.and("one answerer ≤ 1 s after healing"),
        /* runs= */ 5,
        Scenario.Setup.THREE_AND_FIVE_NODES,
        LinkIsCut::run);
  }

  private static Outcome run(Stage stage, int number) {
    var victim = stage.victimBesideAllocator();
    boolean cable = number % 2 == 0;
    var length = number % 4 < 2 ? LONG_CUT : SHORT_CUT;
    Outcome outcome =
        cutAndHeal(stage, victim, cable, length).with("cable pulled (1) or not (0)", cable ? 1 : 0);
    stage.settle();
    return outcome;
  }

  private static Outcome cutAndHeal(Stage stage, Victim victim, boolean cable, Duration length) {
    try (var watch = Watch.start(stage.lab(), victim.addresses())) {
      stage.fail(victim, cable ? CABLE_PULLED : NETWORK_CUT, length).close();
      Sleep.during(HEALING);
      long healed = System.nanoTime();
      Sleep.during(OBSERVATION);
      long answerers = watch.answerers(healed);
      return Outcome.of(watch.stop())
          .must(answerers == 1, answerers + " answerers 1 s after healing");
    }
  }
}
