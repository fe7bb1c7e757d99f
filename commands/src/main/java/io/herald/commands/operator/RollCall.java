package io.herald.commands.operator;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Asks many at once without waiting for the dead: once some have answered, the others have a short
 * time left. So everybody on a slow line can answer, and a dead node costs little time.
 */
final class RollCall {

  private final ExecutorService threads;
  private final Duration timeout;
  private final Duration linger;

  /**
   * Prepares questions.
   *
   * @param timeout how long to wait for the first answer
   * @param linger how long to wait for the next one
   */
  RollCall(ExecutorService threads, Duration timeout, Duration linger) {
    this.threads = threads;
    this.timeout = timeout;
    this.linger = linger;
  }

  /**
   * Asks all, and returns the result of each that was not given up.
   *
   * @param isAnswer whether a result is an answer; a refusal comes at once, and says nothing about
   *     how fast the others are
   */
  <A, B> Map<A, B> ask(Collection<A> subjects, Function<A, B> question, Predicate<B> isAnswer)
      throws IOException {
    var running = new ExecutorCompletionService<Map.Entry<A, B>>(threads);
    List<Future<Map.Entry<A, B>>> all =
        subjects.stream()
            .map(one -> running.submit(() -> Map.entry(one, question.apply(one))))
            .toList();
    Map<A, B> results = new HashMap<>();
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (results.size() < all.size()) {
        var next = running.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        B result = next.get().getValue();
        results.put(next.get().getKey(), result);
        if (isAnswer.test(result)) {
          deadline = System.nanoTime() + linger.toNanos();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      all.forEach(one -> one.cancel(true));
    }
    return results;
  }
}
