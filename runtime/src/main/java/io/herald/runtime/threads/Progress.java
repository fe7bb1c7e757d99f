package io.herald.runtime.threads;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a worker thread makes progress. The worker records when it starts a step, waits or
 * fails, and other threads check its health. Thread-safe, as long as only the worker records
 * anything.
 */
public final class Progress {

  private final Thread thread;
  private volatile long busySince;
  private volatile boolean busy;
  private volatile @Nullable Failure failure;

  /** A series of consecutive failures, with the time of the first and the cause of the latest. */
  private record Failure(long since, Throwable cause) {}

  public Progress(Thread thread) {
    this.thread = thread;
  }

  public void markBusy() {
    busySince = System.nanoTime();
    busy = true;
  }

  public void markIdle() {
    busy = false;
  }

  /** Records that a step has succeeded, so that the thread no longer counts as failing. */
  public void recordSuccess() {
    failure = null;
  }

  /** Records that a step has failed, and that the thread will try it again. */
  public void recordFailure(Throwable cause) {
    Failure before = failure;
    failure = new Failure(before == null ? System.nanoTime() : before.since, cause);
    busy = false;
  }

  /**
   * Returns what is wrong with the thread, or an empty string if it is healthy.
   *
   * @param limit how long one step may take, and how long attempts may keep failing
   */
  public String problem(Duration limit) {
    if (!thread.isAlive()) {
      return thread.getName() + " has ended";
    }
    Failure last = failure;
    if (last != null && isOver(last.since, limit)) {
      return thread.getName() + " keeps failing: " + last.cause;
    }
    return busy && isOver(busySince, limit)
        ? thread.getName()
            + " has been stuck for "
            + (System.nanoTime() - busySince) / 1_000_000_000
            + " s"
        : "";
  }

  private static boolean isOver(long since, Duration limit) {
    return System.nanoTime() - since > limit.toNanos();
  }
}
