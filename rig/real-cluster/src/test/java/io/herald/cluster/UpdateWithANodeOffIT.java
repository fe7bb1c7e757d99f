package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.network.Sleep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes a setting with {@code bin/install --force} while a node is off. */
@OnCluster(installed = false, nodes = 2)
class UpdateWithANodeOffIT {
  private static final String OWN = "-n herald-system ";

  private final TestCluster herald;
  private final Terminal terminal;

  UpdateWithANodeOffIT(TestCluster herald, @TempDir Path folder) {
    this.herald = herald;
    terminal = new Terminal(herald.cluster(), folder);
  }

  @AfterEach
  void remove() {
    herald.kubectl(OWN + "delete --ignore-not-found configmap/herald-settings");
    herald.uninstall();
  }

  @Test
  @ExpectedFaults({ExpectedFaults.EXIT, "herald.log.level"})
  void goodSetting_takesEffect_badOneIsUndone_andTheNodeCatchesUp() {
    herald.uninstall();
    terminal.succeed("bin/install 192.168.1.208/28");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");
    herald.awaitStandbys(address);
    var off = herald.cluster().nodes().get(1);
    herald.cluster().powerOff(off);
    try {
      herald.kubectl("wait node/" + off + " --for=condition=Ready=Unknown --timeout=120s");
      herald.awaitPage(address);
      herald.kubectl(
          OWN
              + "create configmap herald-settings --from-literal=HERALD_ANNOUNCING_PACKETS_PER_SECOND=15");
      assertThat(doctor())
          .contains("waits for node " + off, "bin/install --force")
          .doesNotContain("rollout restart");
      var refused = terminal.run("bin/install");
      assertThat(refused.exit()).as(refused.output()).isEqualTo(1);
      assertThat(refused.output()).contains("node " + off + " is down", "With --force");

      assertThat(forceWhileAClientConnects(address))
          .contains("replacing the speaker", "node " + off + " is down, and gets this speaker");
      assertThat(doctor()).doesNotContain("has no effect yet", "UpdateWaiting");

      herald.kubectl(
          OWN + "patch configmap herald-settings -p {\"data\":{\"HERALD_LOG_LEVEL\":\"warning\"}}");
      herald.kubectl(OWN + "rollout restart daemonset/speaker");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(doctor())
                      .contains("the update waits for node " + off)
                      .doesNotContain("rollout restart"));
      long begun = System.nanoTime();
      var failed = terminal.run("bin/install --force");
      Figures.print("a bad update and its rollback", since(begun));
      assertThat(failed.exit()).as(failed.output()).isEqualTo(1);
      assertThat(failed.output()).contains("Removed HERALD_LOG_LEVEL", "are ready again");
      herald.awaitPage(address);
      assertThat(herald.kubectl(OWN + "get pods --field-selector=spec.nodeName=" + off))
          .contains("speaker-");
    } finally {
      herald.cluster().powerOn(off);
    }
    herald.kubectl("wait node/" + off + " --for=condition=Ready --timeout=120s");
    herald.awaitSpeakers();
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () ->
                assertThat(revisions().split(" ", -1))
                    .hasSameSizeAs(herald.cluster().nodes())
                    .containsOnly(revisions().split(" ", -1)[0]));
    assertThat(doctor()).doesNotContain("has no effect yet", "UpdateWaiting");
  }

  /** Returns the installer's output, and prints its duration and the client's failures. */
  private String forceWhileAClientConnects(String address) {
    long begun = System.nanoTime();
    var install = CompletableFuture.supplyAsync(() -> terminal.succeed("bin/install --force"));
    int requests = 0;
    int failures = 0;
    while (!install.isDone()) {
      requests++;
      failures += herald.page(address, 80).isEmpty() ? 1 : 0;
      Sleep.during(Duration.ofMillis(200));
    }
    Figures.print(
        "a setting with --force while a node is off",
        "%s; %d of %d connections failed".formatted(since(begun), failures, requests));
    return install.join();
  }

  private String revisions() {
    return herald
        .kubectl(OWN + "get pods -o jsonpath={.items[*].metadata.labels.controller-revision-hash}")
        .strip();
  }

  private String doctor() {
    return terminal.run("bin/herald doctor").output().replaceAll("\\s+", " ");
  }

  private static String since(long begun) {
    return Figures.seconds(Duration.ofNanos(System.nanoTime() - begun));
  }
}
