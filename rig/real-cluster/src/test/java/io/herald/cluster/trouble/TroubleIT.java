package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.OnCluster;
import io.herald.cluster.TestCluster;
import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.invariants.ExpectedFaults;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code bin/bench trouble} for a few minutes, and checks that it detects the violations that
 * it is meant to find.
 */
@OnCluster
public class TroubleIT {
  private static final long SEED = 1;
  private static final int STEPS = 5;
  private static final int LAB_STEPS = 9;
  private static final Duration LAST_CALM = Duration.ofSeconds(5);

  /** Three nodes share a machine that may be busy. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * This step ends each run, because so few random steps would rarely include one that needs a
   * failover.
   */
  private static final Step NODE_FAILURE =
      new Step(0, List.of(new Step.Hit(Trouble.NO_RULES, 1)), Duration.ofSeconds(8), LAST_CALM);

  /** These faults have their own acceptance tests. */
  private static final Set<Trouble> TESTED_ELSEWHERE =
      EnumSet.of(Trouble.SPEAKER_PAUSES, Trouble.SLOW_WRITES, Trouble.REFUSED_WRITES);

  private final TestCluster herald;
  private final TroubledCluster cluster;

  TroubleIT(TestCluster herald) {
    this.herald = herald;
    cluster = new RealTroubledCluster(herald.cluster(), herald.image());
  }

  /** Both runs happen in parallel, because each of them mostly waits. */
  @Test
  void aFewMinutesOfFaults_onTheClusterAndOnTheLab_violateNoInvariant() throws Exception {
    var beside = Executors.newSingleThreadExecutor();
    try (var lab = LabTroubledCluster.start(cluster.nodes().size(), false)) {
      var onLab = beside.submit(() -> play(lab, LAB_STEPS, Trouble::isForLab));
      try {
        // The last release's image is not loaded, and the speakers' clocks cannot be set.
        assertThat(
                play(
                    cluster,
                    STEPS,
                    trouble -> trouble != Trouble.EARLIER && trouble != Trouble.CLOCK))
            .as("on the real cluster")
            .isEmpty();
        assertThat(onLab.get()).as("on the lab").isEmpty();
      } catch (Exception | AssertionError e) {
        lab.keepLogs(Checkout.file("rig/real-cluster/target/logs/TroubleIT.lab"));
        throw e;
      } finally {
        beside.shutdownNow();
      }
    }
  }

  /** Runs steps until an invariant is violated, and returns the violations. */
  private static List<String> play(TroubledCluster place, int steps, Predicate<Trouble> possible)
      throws Exception {
    var troubles =
        Stream.of(Trouble.values())
            .filter(possible)
            .filter(trouble -> !trouble.isNodeFailure() && !TESTED_ELSEWHERE.contains(trouble))
            .toList();
    try (var trial = new Trial(place, LIMIT, "")) {
      var broken = trial.begin().broken();
      for (int i = 1; i <= steps + 1 && broken.isEmpty(); i++) {
        var step =
            i <= steps
                ? Step.of(SEED, i, place.nodes().size(), troubles, TroubleCommand.USUAL_RESETS)
                : NODE_FAILURE;
        var calm = i <= steps ? Duration.ZERO : step.calm();
        broken =
            trial.play(new Step(i, step.hits(), step.length(), calm)).broken().stream()
                .map(wrong -> step + ": " + wrong)
                .toList();
      }
      return broken;
    }
  }

  /**
   * Injects one violation of each of the first three invariants, and a speaker that is not ready.
   * Herald fixes some of them immediately.
   */
  @Test
  @ExpectedFaults("default/s1 got the address")
  void injectedFaults_areDetected() throws Exception {
    try (var trial = new Trial(cluster, LIMIT, "")) {
      assertThat(trial.begin().broken()).isEmpty();
      var address = herald.addresses("s0").get(0);

      patch("s1", "{\"loadBalancer\": {\"ingress\": [{\"ip\": \"" + address + "\"}]}}");
      assertThat(trial.begin().broken())
          .contains("s0 and s1 both have [" + address + "]")
          .anyMatch(wrong -> wrong.startsWith("s1 had "));

      var impostor = cluster.lan().plug("impostor", herald.cluster().addresses().otherHost());
      impostor.namespace().ip("addr add " + address + "/32 dev eth0");
      assertThat(wrongs(trial)).contains("s0: 2 nodes answer for " + address);
      impostor.powerOff();

      var node = cluster.nodes().get(0);
      cluster.pauseSpeaker(node);
      try {
        assertThat(trial.wrongs()).contains("the speaker on " + node + " is not ready");
      } finally {
        node.resume();
      }
    }
  }

  @Test
  void nodeThatLosesAnAddressToDuplicateAddressDetection_isDetected() throws Exception {
    var contested = "fd00:192:168:1::99";
    var node = cluster.nodes().get(0);
    var rival = cluster.nodes().get(1);
    try (var trial = new Trial(cluster, LIMIT, "")) {
      rival.host().addCheckedAddress(contested);
      node.host().addCheckedAddress(contested);
      assertThat(trial.begin().broken())
          .containsExactly(
              node + " lost its address " + contested + " to duplicate address detection");
    } finally {
      List.of(node, rival)
          .forEach(
              each -> each.namespace().run("ip", "addr", "del", contested + "/128", "dev", "eth0"));
    }
  }

  /** Injects one problem that is never reported, and one report that is never cleared. */
  @Test
  void missingReportAndStaleReport_areDetected() throws Exception {
    var waitTimeout = Duration.ofSeconds(5);
    try (var trial = new Trial(cluster, waitTimeout, "")) {
      assertThat(trial.begin().broken()).isEmpty();

      patch("s3", "{\"conditions\": [{\"type\": \"example.com/Old\", \"status\": \"False\"}]}");
      assertThat(trial.play(new Step(1, List.of(), Duration.ZERO, Duration.ZERO)).broken())
          .contains("s3 works, and is told: example.com/Old ");
    }
    var ledger = new Ledger();
    cluster
        .kubectl("", "create", "service", "clusterip", "wish1", "--tcp=80")
        .orThrow("making a Service that Herald has no business with");
    new Owners(cluster, ledger, waitTimeout).fulfil(1);
    assertThat(ledger.takeBroken())
        .containsExactly("wish1 has no address, and its owner is not told why");
  }

  private void patch(String service, String status) {
    cluster
        .kubectl(
            "",
            "patch",
            "service",
            service,
            "--subresource=status",
            "--type=merge",
            "-p",
            "{\"status\": " + status + "}")
        .orThrow("patching " + service);
  }

  private static List<String> wrongs(Trial trial) {
    return Lab.poll(
        "the planted fault",
        Duration.ofSeconds(30),
        () -> Optional.of(trial.wrongs()).filter(wrongs -> !wrongs.isEmpty()));
  }
}
