package io.herald.commands.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class ScatterGatherTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Duration SHORT = Duration.ofMillis(200);

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  private Map<String, String> ask(Duration timeout, Duration linger, String... nodes)
      throws IOException {
    return new ScatterGather(threads, timeout, linger)
        .ask(List.of(nodes), ScatterGatherTest::answer, results -> !results.containsKey("a"));
  }

  private static String answer(String node) {
    try {
      if (node.startsWith("dead")) {
        new CountDownLatch(1).await();
      } else if (node.equals("slow")) {
        Thread.sleep(SHORT.toMillis());
      }
      return node.equals("refusing") ? "refused" : "I am " + node;
    } catch (InterruptedException e) {
      return "interrupted";
    }
  }

  @Test
  void deadNode_isNotWaitedForOnceTheOthersHaveAnswered() throws IOException {
    assertThat(ask(LONG, SHORT, "dead", "a")).isEqualTo(Map.of("a", "I am a"));
  }

  @Test
  void slowerNode_isWaitedForAfterTheFirstAnswer() throws IOException {
    assertThat(ask(LONG, LONG, "a", "slow")).isEqualTo(Map.of("a", "I am a", "slow", "I am slow"));
  }

  @Test
  void noSpeakerAnswers_endsAtTheTimeout() throws IOException {
    assertThat(ask(SHORT, SHORT, "dead", "dead too")).isEmpty();
  }

  @Test
  void expectedResponse_isWaitedForAfterAnotherHasArrived() throws IOException {
    assertThat(ask(LONG, Duration.ZERO, "b", "slow"))
        .isEqualTo(Map.of("b", "I am b", "slow", "I am slow"));
  }

  @Test
  void noSpeakerToQuery_givesNoAnswer() throws IOException {
    assertThat(ask(LONG, LONG)).isEmpty();
  }

  private String askInTurn(Duration linger, String... nodes) throws IOException {
    return new ScatterGather(threads, LONG, linger)
        .askInTurn(List.of(nodes), ScatterGatherTest::answer, text -> !text.equals("refused"));
  }

  @Test
  void askInTurn_passesOverDeadAndRefusingNodes_butWaitsForASlowOne() throws IOException {
    assertThat(askInTurn(SHORT, "dead", "refusing", "a")).isEqualTo("I am a");
    assertThat(askInTurn(LONG, "slow", "a")).isEqualTo("I am slow");
    assertThat(askInTurn(LONG, "refusing", "refusing")).isEqualTo("refused");
  }
}
