package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;

/** F5: each of two nodes powers off in turn, and the survivor takes over everything. */
final class OneOfTwoPowersOff {

  private OneOfTwoPowersOff() {}

  static Scenario scenario() {
    return new Scenario(
        "F5",
        "one of two nodes powers off",
        Target.OUTAGE.and("the survivor stays and allocates"),
        /* runs= */ 5,
        Scenario.Setup.EXACTLY_TWO_NODES,
        OneOfTwoPowersOff::run);
  }

  private static Outcome run(Stage stage, int number) {
    var turn = stage.lab().nodes().get(number % 2);
    var victim = stage.victim(node -> node == turn);
    var survivor = stage.lab().speaker(victim.survivor());
    long pid = survivor.pid();
    long since = System.nanoTime();
    return PowerOff.run(
        stage,
        victim,
        number == 0,
        checks -> {
          checks.figure("allocates again", Allocating.millisUntilAgain(stage, since));
          checks.must(survivor.alive() && survivor.pid() == pid, "the survivor restarted");
          checks.must(
              stage.log().count("removed from the cluster, rejoining", since) == 0,
              "the survivor left its cluster");
        });
  }
}
