package io.herald.speaker.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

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
}
