package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.apiserver.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an update whose pods fail stops at the first node, and that a good one finishes. */
@OnCluster
class BadUpdateIT {
  private static final String SPEAKERS = "-n herald-system patch daemonset speaker -p ";
  private static final String CONTAINER =
      "{\"spec\":{\"template\":{\"spec\":{\"containers\":[%s]}}}}";

  private final TestCluster herald;
  private String address;
  private List<String> before;

  BadUpdateIT(TestCluster herald) {
    this.herald = herald;
  }

  @BeforeEach
  void serve() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 2);
    address = herald.awaitAddress("web");
    herald.awaitStandbys(address);
    before = pods();
  }

  @AfterEach
  void repair() {
    herald.kubectl(SPEAKERS + CONTAINER.formatted("{\"name\":\"dying\",\"$patch\":\"delete\"}"));
  }

  @Test
  void podThatDiesSoonAfterItsSpeakerWorks_replacesNoOther_andBinInstallSaysSo(
      @TempDir Path folder) {
    herald.kubectl(
        SPEAKERS
            + CONTAINER.formatted(
                "{\"name\":\"dying\",\"image\":\"localhost/box:1\",\"command\":[\"sleep\",\"35\"]}"));

    var result = new Terminal(herald.cluster(), folder).run("bin/install --force");

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("container dying", "keeps dying", "rollout undo");
    assertOnlyOneIsReplaced();
  }

  @Test
  void memoryLimitThatIsTooLow_replacesNoOther_untilItIsCorrected() {
    setMemory("100Mi");
    await()
        .atMost(Duration.ofMinutes(2))
        .during(Duration.ofSeconds(75))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> pods().stream().filter(before::contains).count() >= before.size() - 1);
    assertOnlyOneIsReplaced();

    long begun = System.nanoTime();
    setMemory("321Mi");
    herald.awaitSpeakers();
    Figures.print(
        "an update of all speakers", Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
    assertThat(pods()).doesNotContainAnyElementsOf(before);
  }

  private void setMemory(String limit) {
    herald.kubectl(
        "-n herald-system set resources daemonset/speaker -c speaker --requests=memory=100Mi --limits=memory="
            + limit);
  }

  private void assertOnlyOneIsReplaced() {
    assertThat(pods()).filteredOn(before::contains).hasSize(before.size() - 1);
    herald.awaitAnnouncer(address);
    herald.awaitPage(address);
  }

  /** Returns the names of the speakers' pods that are not terminating. */
  private List<String> pods() {
    return herald.api().list("/api/v1/namespaces/herald-system/pods").stream()
        .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
        .map(pod -> Json.text(pod, "metadata", "name"))
        .toList();
  }
}
