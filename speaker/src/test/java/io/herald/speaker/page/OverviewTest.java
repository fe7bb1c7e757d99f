package io.herald.speaker.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class OverviewTest {

  /** Akka's own error message is long enough to fill a screen. */
  @Test
  void reason_speakerDoesNotRespond_isAShortMessage() {
    String silent = "it does not answer";
    assertThat(Overview.reason(new TimeoutException())).isEqualTo(silent);
    assertThat(
            Overview.reason(
                new CompletionException(
                    new IllegalStateException(
                        "Exceeded configured max-open-requests value of [32]"))))
        .isEqualTo(silent);
    assertThat(
            Overview.reason(
                new CompletionException(new Overview.RefusedException("it answers 403"))))
        .isEqualTo("it answers 403");
  }

  /** Returns the page's document when n1 answers, and the pod on n2 is in the given state. */
  private static JsonObject withSilentSpeaker(String container, String ready, boolean current) {
    JsonObject cluster =
        Json.parse(
            """
            {"speakers": [], "members": [
              {"host": "10.0.0.1", "state": {"speaker": {"node": "n1"}, "allocator": {"holding": true}}},
              {"host": "10.0.0.2", "silence": "it does not answer"}]}
            """);
    var roster =
        new Roster(
            Map.of(pod("n1", ""), "10.0.0.1", pod("n2", container), "10.0.0.2"),
            Map.of("n1", "True", "n2", ready));
    Overview.addProblemsAndStatuses(cluster, new RosterCache.Known(roster, current), 8558);
    return cluster;
  }

  private static SpeakerPod pod(String node, String reason) {
    return new SpeakerPod("herald-system", "speaker-" + node, node, 8558, true, reason, "", false);
  }

  @ParameterizedTest
  @CsvSource({
    "CrashLoopBackOff, True, true, silent, SpeakerDown",
    "'', Unknown, true, down, NodeDown",
    "'', True, true, unknown, SpeakerUnknown",
    "CrashLoopBackOff, True, false, unknown, SpeakerUnknown"
  })
  void speakerThatNoMemberKnows_isShown(
      String container, String ready, boolean current, String status, String code) {
    JsonObject cluster = withSilentSpeaker(container, ready, current);

    assertThat(Json.map(cluster, "statuses")).isEqualTo(Map.of("n1", "ready", "n2", status));
    assertThat(Json.objects(cluster, "problems"))
        .map(problem -> Json.text(problem, "code") + " " + Json.text(problem, "subject"))
        .containsExactly(code + " n2");
    assertThat(Json.texts(cluster, "notes")).hasSize(current ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({
    // joined, has a plan, just started, another speaker is ready, the result
    "false, false, true, false, true",
    "true, false, true, true, true",
    "false, true, false, true, true",
    "true, true, true, true, false",
    "true, false, false, true, false",
    "false, false, false, false, false"
  })
  void speakerThatIsNotReady_leavesThePageToOthers_onlyWhileItKnowsTooLittle(
      boolean joined, boolean plan, boolean justStarted, boolean other, boolean starting) {
    JsonObject document =
        Json.parse(
            """
            {"plan": {"assignments": [%s]}, "members": [
              {"state": {"ready": false, "speaker": {"justStarted": %b}}}, {"state": {"ready": %b}}]}
            """
                .formatted(plan ? "{}" : "", justStarted, other));

    assertThat(Overview.isStarting(document, joined)).isEqualTo(starting);
  }

  @Test
  void roster_isKeptWithoutTheApiServer_butIsSoonNoLongerCurrent() {
    var roster = new Roster(Map.of(pod("n1", ""), "10.0.0.1"), Map.of());
    var now = new AtomicLong();
    var cache =
        new RosterCache(
            withNodes -> {
              if (now.get() > 0) {
                throw new IOException("connection refused");
              }
              return roster;
            },
            now::get);
    await().until(() -> cache.get(false).join().equals(new RosterCache.Known(roster, true)));

    now.set(Duration.ofSeconds(10).toNanos());

    assertThat(cache.get(false).join()).isEqualTo(new RosterCache.Known(roster, false));
  }
}
