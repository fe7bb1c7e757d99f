package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedRenderingTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<CompletableFuture<Integer>> responses = new ArrayList<>();
  private Runnable whileRendering = () -> {};
  private int renderings;
  private final SharedRendering<Integer> page =
      new SharedRendering<>(
          () -> {
            whileRendering.run();
            return ++renderings;
          },
          tasks::add);

  private void request() {
    responses.add(page.get().toCompletableFuture());
  }

  @Test
  void waitingRequests_shareARendering_andLaterOnesGetTheNext() {
    request();
    request();
    whileRendering = this::request;
    tasks.remove().run();
    whileRendering = () -> {};
    request();
    tasks.remove().run();

    assertThat(responses).map(CompletableFuture::join).containsExactly(1, 1, 2, 2);
    assertThat(tasks).isEmpty();
  }

  @Test
  void failedRendering_failsOnlyItsOwnRequests() {
    whileRendering =
        () -> {
          throw new IllegalStateException();
        };
    request();
    tasks.remove().run();
    whileRendering = () -> {};
    request();
    tasks.remove().run();

    assertThat(responses.get(0)).isCompletedExceptionally();
    assertThat(responses.get(1)).isCompletedWithValue(1);
  }
}
