package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The end of the time for one request and its retries. */
public final class Deadline {

  /** The server may ask for no pause at all, which must not cause a busy loop. */
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  private final long end;

  public Deadline(Duration timeout) {
    end = System.nanoTime() + timeout.toNanos();
  }

  /** Returns at least 1, because sockets and calls take 0 to mean that there is no limit. */
  public long millisLeft() {
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
  }

  /**
   * Waits for the server's Retry-After time, and returns whether to send the request again. It
   * returns false at once if the retry would have less time than the pause takes.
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
