package io.herald.commands.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how it is interpreted when the speaker of n1 does not respond. */
class SpeakerStatusesTest {

  private static final Map<String, String> SECTIONS =
      Map.of(
          "nothing", "\"wire\": []",
          "hears", "\"peers\": [{\"node\": \"n1\", \"status\": \"alive\"}]",
          "misses", "\"peers\": [{\"node\": \"n1\", \"status\": \"suspected\"}]",
          "standsIn", "\"standsInFor\": [\"n1\"]",
          "down", "\"downNodes\": [\"n1\"]",
          "withdrew", "\"deadNodes\": [{\"node\": \"n1\"}]",
          "kubelet", "\"failedNodes\": [{\"node\": \"n1\", \"check\": \"kubelet\"}]",
          "forwarding", "\"failedNodes\": [{\"node\": \"n1\", \"check\": \"forwarding\"}]");

  @ParameterizedTest
  @CsvSource({
    // Columns: what n2 reports, why the pod is not running, the Node's Ready condition, the result.
    "unreachable,     '',      True,    UNKNOWN",
    "unreachable,     '',      Unknown, UNKNOWN",
    "unreachable,     Pending, True,    SILENT",
    "nothing,         '',      True,    UNKNOWN",
    "nothing,         '',      Unknown, DOWN",
    "hears,           '',      Unknown, UNKNOWN",
    "hears withdrew,  '',      True,    UNKNOWN",
    "forwarding,      '',      True,    UNKNOWN",
    "misses,          '',      True,    SILENT",
    "misses standsIn, '',      Unknown, SILENT",
    "misses down,     '',      True,    DOWN",
    "standsIn down,   '',      True,    DOWN",
    "withdrew,        '',      True,    DOWN",
    "kubelet,         Error,   True,    DOWN",
  })
  void status(String says, String notRunning, String ready, SpeakerStatuses.Status expected) {
    SpeakerView n1 = SpeakerView.failed(Scene.pod("n1", notRunning), "no answer");
    SpeakerView n2 =
        says.equals("unreachable")
            ? SpeakerView.failed(Scene.pod("n2", ""), "no answer")
            : view("n2", says);
    Speakers speakers = new Speakers(List.of(n1, n2), Map.of("n1", ready, "n2", "True"));

    assertThat(speakers.statuses().status(n1)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: what n1, n2, n3 and n4 report, and whether n1 is listed as dead.
    "withdrew, nothing,        nothing, nothing, false",
    "nothing,  hears withdrew, nothing, nothing, false",
    "nothing,  withdrew,       hears,   hears,   false",
    "nothing,  withdrew,       hears,   misses,  true",
    "nothing,  withdrew,       nothing, nothing, true",
  })
  void deadNodes_leavesOutOutdatedEntries(
      String n1, String n2, String n3, String n4, boolean dead) {
    Speakers speakers =
        new Speakers(List.of(view("n1", n1), view("n2", n2), view("n3", n3), view("n4", n4)));

    assertThat(speakers.deadNodes().containsKey("n1")).isEqualTo(dead);
  }

  private static SpeakerView view(String node, String says) {
    return Scene.view(
        node, Stream.of(says.split(" ")).map(SECTIONS::get).collect(Collectors.joining(",")));
  }
}
