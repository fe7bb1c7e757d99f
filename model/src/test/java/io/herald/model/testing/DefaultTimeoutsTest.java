package io.herald.model.testing;

import static io.herald.model.testing.DefaultTimeouts.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class DefaultTimeoutsTest {
  private int calls;

  private CompletableFuture<String> failsOnce(Exception failure) {
    return ++calls == 1
        ? CompletableFuture.failedFuture(failure)
        : CompletableFuture.completedFuture("answer");
  }

  @Test
  void conditionThatTimesOut_isPolledAgain() {
    await().until(() -> failsOnce(new TimeoutException()).join().equals("answer"));

    assertThat(calls).isEqualTo(2);
  }

  @Test
  void callThatTimesOut_isRepeated() {
    assertThat(patiently(() -> failsOnce(new TimeoutException()))).isEqualTo("answer");
  }

  @Test
  void anyOtherFailure_isThrown() {
    assertThatThrownBy(() -> patiently(() -> failsOnce(new IllegalStateException("broken"))))
        .hasRootCauseMessage("broken");
  }
}
