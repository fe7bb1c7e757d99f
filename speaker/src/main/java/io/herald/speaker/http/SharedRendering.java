package io.herald.speaker.http;

import io.herald.runtime.threads.CpuThrottle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders one page for any number of clients, with a bounded share of the CPU. All requests that
 * are waiting share the next rendering, so no response is older than its request. Thread-safe.
 */
final class SharedRendering<T> {
  private final Supplier<T> page;
  private final Executor threads;
  private final CpuThrottle throttle = new CpuThrottle(System.nanoTime());

  /** The result that the waiting requests share, or null if no request is waiting. */
  private @Nullable CompletableFuture<T> next;

  private boolean rendering;

  SharedRendering(Supplier<T> page, Executor threads) {
    this.page = page;
    this.threads = threads;
  }

  /** Returns the result of a rendering that begins after this call. */
  synchronized CompletionStage<T> get() {
    CompletableFuture<T> result = next;
    if (result == null) {
      result = new CompletableFuture<>();
      next = result;
      scheduleIfIdle();
    }
    return result;
  }

  private void scheduleIfIdle() {
    CompletableFuture<T> result = next;
    if (result == null || rendering) {
      return;
    }
    rendering = true;
    long pause = throttle.requiredPause(System.nanoTime()).toNanos();
    (pause == 0 ? threads : CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, threads))
        .execute(() -> render(result));
  }

  private void render(CompletableFuture<T> result) {
    synchronized (this) {
      next = null;
    }
    long begun = System.nanoTime();
    long cpu = CpuThrottle.cpuTime();
    try {
      result.complete(page.get());
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
    synchronized (this) {
      throttle.recordPass(begun, CpuThrottle.cpuTime() - cpu, System.nanoTime());
      rendering = false;
      scheduleIfIdle();
    }
  }
}
