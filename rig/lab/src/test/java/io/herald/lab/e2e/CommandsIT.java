package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.Checkout;
import io.herald.lab.HostNames;
import io.herald.lab.bench.Workload;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TestProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/** The real commands against the lab. The steps share one lab, because it is slow to start. */
@NeedsRoot
class CommandsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String EXPLAIN = "explain default/web";

  @Test
  void commands_distinguishAHealthyCluster_aClosedPort_andADeadNode() throws Exception {
    try (var cluster = Cluster.start(3)) {
      try {
        var address = cluster.serveNew("web");
        healthy(cluster);
        plannedMove(cluster, address);
        closedPort(cluster, address);
        powerOff(cluster, address);
      } catch (RuntimeException | AssertionError e) {
        cluster.keepLogs("CommandsIT");
        throw e;
      }
    }
  }

  @Test
  void doctor_reportsAnAnnouncingNodeWithoutPodRoutes() throws Exception {
    try (var cluster = Cluster.start(3)) {
      brokenPodNetwork(cluster);
    }
  }

  private void healthy(Cluster cluster) {
    eventually(() -> assertThat(herald(cluster, "status", 0)).contains("3 speakers", "1 address;"));
    eventually(
        () ->
            assertThat(herald(cluster, EXPLAIN, 0))
                .contains("is announced")
                .doesNotContain("down"));
    eventually(() -> assertThat(herald(cluster, "doctor", 0)).contains("No problems found"));
  }

  private void plannedMove(Cluster cluster, String address) throws Exception {
    var owner = cluster.awaitOneAnswerer(address);
    var next =
        cluster.lab().nodes().stream().filter(node -> node != owner).findFirst().orElseThrow();
    herald(cluster, "move " + address + " --to " + next.name(), 0);
    cluster.awaitOneAnswerer(address);
    eventually(() -> assertThat(herald(cluster, "doctor", 0)).doesNotContain("as well"));
  }

  private void closedPort(Cluster cluster, String address) {
    var owner = cluster.awaitOneAnswerer(address).name();
    var apiServer = cluster.lab().host(HostNames.API).namespace();
    apiServer.ip("rule add ipproto tcp dport 8558 unreachable");
    for (var command : List.of("status", EXPLAIN, "doctor")) {
      eventually(
          () ->
              assertThat(herald(cluster, command, 2))
                  .contains(
                      "unknown",
                      "herald-allocator k8s-",
                      "default/web " + owner + " ServiceL2Status")
                  .doesNotContain("0 addresses", "not announced", "no address", "ERROR"));
    }
    apiServer.ip("rule del ipproto tcp dport 8558 unreachable");
  }

  private void powerOff(Cluster cluster, String address) {
    var victim = cluster.awaitOneAnswerer(address);
    var down = "the node is down";
    cluster.lab().powerOff(victim);
    eventually(
        () ->
            assertThat(herald(cluster, "status", 1))
                .contains(victim.name() + " down", victim.name() + ": " + down)
                .containsOnlyOnce(down)
                .doesNotContain(
                    "does not answer: the API", "its speaker is missing;", "no speaker allocates"));
    eventually(
        () ->
            assertThat(herald(cluster, "doctor", 1))
                .containsOnlyOnce("ERROR")
                .contains(victim.name() + ": " + down, "power"));
    eventually(
        () -> assertThat(herald(cluster, EXPLAIN, 0)).contains(victim.name() + " no " + down));

    cluster.lab().powerOn(victim);
    healthy(cluster);
  }

  /** The node's own pod still answers, so the address stays. */
  private void brokenPodNetwork(Cluster cluster) {
    var workload = new Workload(cluster.lab());
    cluster.addHopToPods();
    workload.pods(LIMIT);
    workload.probedService("everywhere");
    var address = cluster.serve("everywhere");
    var owner = cluster.awaitOneAnswerer(address);
    owner.namespace().ip("route flush root 10.244.0.0/16 dev eth0");
    eventually(
        () ->
            assertThat(herald(cluster, "doctor", 0))
                .containsOnlyOnce("its pod network")
                .contains(owner.name() + ": its pod network seems broken", address));
    assertThat(cluster.awaitOneAnswerer(address)).isEqualTo(owner);
  }

  private static void eventually(ThrowingRunnable assertions) {
    await().atMost(LIMIT).untilAsserted(assertions);
  }

  /** Runs a command, checks its exit status, and returns its output without the padding. */
  private String herald(Cluster cluster, String command, int exit) {
    var line = new ArrayList<>(List.of(Checkout.file("bin/herald").toString()));
    line.addAll(List.of(command.split(" ")));
    line.add("--kubeconfig=" + cluster.lab().controlPlane().kubeconfig());
    var result = TestProcess.of(line).run();
    assertThat(result.exit()).as("%s:%n%s", command, result.output()).isEqualTo(exit);
    return result.output().replaceAll(" +", " ");
  }
}
