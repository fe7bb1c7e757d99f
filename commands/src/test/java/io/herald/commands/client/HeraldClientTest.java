package io.herald.commands.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeraldClientTest {
  private static final SpeakerPod N1 = Scene.pod("n1", "");
  private static final SpeakerPod N2 = Scene.pod("n2", "");
  private static final List<SpeakerPod> PODS = List.of(N1, N2, Scene.pod("dead", ""));

  private static SpeakerView reportsN2As(String status) {
    return Scene.view(
        "n1", "\"peers\": [{\"node\": \"n2\", \"status\": \"%s\"}]".formatted(status));
  }

  @ParameterizedTest
  @CsvSource({"alive, true", "suspected, false", "unknown, false"})
  void slowSpeaker_isExpectedIfAnotherHearsIt(String status, boolean expected) {
    assertThat(HeraldClient.expectsMore(PODS, Map.of(N1, reportsN2As(status)))).isEqualTo(expected);
  }

  @Test
  void refusedRequest_endsTheWaitOnlyForThatSpeaker() {
    var refused = SpeakerView.failed(N2, "connection refused");

    assertThat(HeraldClient.expectsMore(PODS, Map.of(N2, refused))).isTrue();
    assertThat(HeraldClient.expectsMore(PODS, Map.of(N1, reportsN2As("alive"), N2, refused)))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          503 error trying to reach service: dial tcp 192.168.0.11:8558: connect: connection refused | the API server cannot reach 192.168.0.11:8558: connection refused
          503 error trying to reach service: dial tcp [fd00::1]:8558: i/o timeout | the API server cannot reach [fd00::1]:8558: no answer
          403 show a token | 403 show a token
          """)
  void describeError_omitsTheTextThatLibrariesAdd(String reason, String said) {
    assertThat(HeraldClient.describeError(reason)).isEqualTo(said);
  }
}
