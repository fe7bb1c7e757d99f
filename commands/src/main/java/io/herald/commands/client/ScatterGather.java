package io.herald.commands.client;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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
 * Sends requests to several speakers in parallel. It waits long enough for a slow speaker, without
 * making the user wait as long for a dead node.
 *
 * @param timeout how long to wait in total while another response is expected
 * @param linger how long to wait after the last response if no more are expected
 */
record ScatterGather(ExecutorService threads, Duration timeout, Duration linger) {

  /**
   * The most requests that {@link #askInTurn} has open at once. They all ask for the same data, so
   * more would only congest a slow network.
   */
  private static final int MAX_IN_TURN = 3;

  /**
   * Sends a request to every target at once, and returns the results that arrived in time.
   *
   * @param expectsMore tests, given the results so far, whether another response is likely and
   *     worth waiting for
   */
  <A, B> Map<A, B> ask(
      Collection<A> targets, Function<A, B> request, Predicate<Map<A, B>> expectsMore)
      throws IOException {
    var running = new ExecutorCompletionService<Map.Entry<A, B>>(threads);
    List<Future<Map.Entry<A, B>>> all =
        targets.stream()
            .map(target -> running.submit(() -> Map.entry(target, request.apply(target))))
            .toList();
    Map<A, B> results = new HashMap<>();
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (results.size() < all.size()) {
        long remaining = expectsMore.test(results) ? deadline - System.nanoTime() : 0;
        var next = running.poll(Math.max(remaining, linger.toNanos()), TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        results.put(next.get().getKey(), next.get().getValue());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      all.forEach(future -> future.cancel(true));
    }
    return results;
  }

  /**
   * Asks the targets one after another, and returns the first result that {@code isAnswer} accepts,
   * or else the last result. The next target is asked when a request fails, or after {@code linger}
   * without a response. Each request must have its own timeout.
   *
   * @param targets at least one
   */
  <A, B> B askInTurn(List<A> targets, Function<A, B> request, Predicate<B> isAnswer)
      throws IOException {
    var running = new ExecutorCompletionService<B>(threads);
    List<Future<B>> all = new ArrayList<>();
    int finished = 0;
    try {
      while (true) {
        if (all.size() < Math.min(targets.size(), finished + MAX_IN_TURN)) {
          A target = targets.get(all.size());
          all.add(running.submit(() -> request.apply(target)));
        }
        Future<B> next = running.poll(linger.toNanos(), TimeUnit.NANOSECONDS);
        if (next != null) {
          finished++;
          if (isAnswer.test(next.get()) || finished == targets.size()) {
            return next.get();
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      all.forEach(future -> future.cancel(true));
    }
  }
}
