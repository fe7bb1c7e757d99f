package io.herald.lab.bench.failover;

import static io.herald.lab.scenario.OwnerFailure.POWER_OFF;

import io.herald.lab.bench.Stage;
import io.herald.lab.bench.Stage.Victim;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What F1, F2, F5 and F6 share: a node loses its power, the outage is measured, and the node
 * returns.
 */
final class PowerOff {
  /** The figure that tells when new connections to a Service's pods on all nodes work again. */
  static final String EVERY_REQUEST = "every request answered again";

  /**
   * How long the client continues after the power-off, which covers the outage and its
   * aftereffects.
   */
  private static final Duration AFTERMATH = Duration.ofSeconds(2);

  /**
   * The time after Kubernetes detects the failure until kube-proxy is programmed and the last
   * request has timed out.
   */
  private static final Duration PROGRAMMED = Duration.ofSeconds(4);

  private static final double EVERY_REQUEST_INTERVAL_MILLIS = 20;

  private PowerOff() {}

  /**
   * Powers the victim off.
   *
   * @param toTheEnd whether the node stays off until Kubernetes has noticed, to see when every
   *     request to a Service with pods on all nodes is answered again; that takes 45 s
   * @param whileOff what to do and check then, after the client's probes have ended
   */
  static Outcome run(Stage stage, Victim victim, boolean toTheEnd, Consumer<Checks> whileOff) {
    var others = toTheEnd ? probe(stage, victim) : null;
    Checks checks;
    try (var watch = Watch.start(stage.lab(), victim.addresses());
        var failure = stage.fail(victim, POWER_OFF, AFTERMATH)) {
      var observed = watch.stop();
      checks = new Checks(Outcome.of(observed).withViolations(observed.violations(POWER_OFF)));
      whileOff.accept(checks);
      everyRequest(checks, others, failure.began());
    }
    stage.settle();
    return checks.outcome();
  }

  private static RunningProbe probe(Stage stage, Victim victim) {
    var address = stage.servedByAll(victim);
    return stage
        .lab()
        .client()
        .start(ProbeSpec.tcp(address, Workload.TCP_PORT).every(EVERY_REQUEST_INTERVAL_MILLIS));
  }

  private static void everyRequest(Checks checks, @Nullable RunningProbe others, long off) {
    if (others != null) {
      Sleep.until(off + Stage.NODE_GRACE.plus(PROGRAMMED).toNanos());
      long lastLost = others.stop().lastLost();
      checks.figure(EVERY_REQUEST, Math.max(0, lastLost - off) / 1e6);
    }
  }

  /** Collects what is checked after the probes have ended. */
  static final class Checks {
    private Outcome outcome;

    Checks(Outcome outcome) {
      this.outcome = outcome;
    }

    void must(boolean holds, String what) {
      outcome = outcome.must(holds, what);
    }

    void figure(String name, double value) {
      outcome = outcome.with(name, value);
    }

    Outcome outcome() {
      return outcome;
    }
  }
}
