package io.herald.lab.bench.failover;

import io.herald.lab.Checkout;
import io.herald.lab.bench.BusyLoops;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;

/**
 * F10: busy loops saturate the processors and every speaker runs full garbage collections
 * repeatedly. The value is the number of takeovers, all of which are false. There are four loops on
 * the machine, which all the nodes share.
 */
final class BusyMachine {
  private static final Duration BETWEEN_COLLECTIONS = Duration.ofSeconds(5);

  private BusyMachine() {}

  static Scenario scenario(Duration length) {
    return new Scenario(
        "F10",
        "4 busy loops and full GCs for " + length.toSeconds() + " s",
        Target.worst("no takeover (the value is their number)", 0),
        /* runs= */ 1,
        Scenario.Setup.THREE_NODES,
        (stage, number) -> run(stage, length));
  }

  private static Outcome run(Stage stage, Duration length) {
    var victim = stage.victim(node -> true);
    var lab = stage.lab();
    long since = System.nanoTime();
    Observed observed;
    try (var loops = BusyLoops.start(lab.nodes());
        var watch = Watch.start(lab, victim.addresses())) {
      while (System.nanoTime() - since < length.toNanos()) {
        lab.nodes().forEach(node -> collectGarbage(lab.speaker(node).pid()));
        Sleep.during(BETWEEN_COLLECTIONS);
      }
      observed = watch.stop();
    }
    var log = stage.log();
    long takeovers = log.takeovers(since);
    stage.settle();
    return Outcome.of(takeovers, observed)
        .with("peers suspected (number)", log.count("peer suspected", since))
        .with("slowest answer to who has", observed.slowestAnswerMillis())
        .must(observed.mostMoves() == 0, "moved " + observed.mostMoves() + " times");
  }

  private static void collectGarbage(long pid) {
    if (Checkout.usesNative()) {
      throw new LabException("jcmd cannot force a garbage collection in a native speaker");
    }
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();

    try {
      var collection =
          new ProcessBuilder(jcmd, Long.toString(pid), "GC.run")
              .redirectErrorStream(true)
              .redirectOutput(Redirect.DISCARD)
              .start();
      Patience.waitFor(collection, "jcmd");
    } catch (IOException e) {
      throw new LabException("cannot run " + jcmd + ": a JDK is needed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted", e);
    }
  }
}
