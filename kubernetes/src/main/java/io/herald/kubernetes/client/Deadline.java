package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The time by which one request, including its retries, must be complete. */
public final class Deadline {

  /**
   * The shortest pause before a retry. It prevents a busy loop if the server sends {@code
   * Retry-After: 0}.
   */
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  private final long end;

  public Deadline(Duration timeout) {
    end = System.nanoTime() + timeout.toNanos();
  }

  /**
   * Returns the milliseconds until the deadline, but at least 1, because sockets and HTTP calls
   * treat a timeout of 0 as unlimited.
   */
  public long millisLeft() {
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
  }

  /**
   * Sleeps for the server's Retry-After time, and returns whether to send the request again.
   * Returns false without sleeping if less than twice that time remains until the deadline, because
   * the retry itself needs time too.
   */
  public boolean awaitRetry(Duration retryAfter) {
    long pause = Math.max(retryAfter.toMillis(), MIN_PAUSE.toMillis());
    if (2 * pause > millisLeft()) {
      return false;
    }
    try {
      Thread.sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
