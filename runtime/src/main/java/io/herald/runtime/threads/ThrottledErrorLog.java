package io.herald.runtime.threads;

import org.slf4j.Logger;

/**
 * Logs errors that may occur many times a second. It writes at most one line per {@link
 * #INTERVAL_NANOS}, which includes the number of errors that were suppressed since the previous
 * line. Not thread-safe.
 */
public final class ThrottledErrorLog {
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private final Logger log;
  private long nextLogAt = Long.MIN_VALUE;
  private int suppressed;

  public ThrottledErrorLog(Logger log) {
    this.log = log;
  }

  /**
   * Logs the error, or only counts it if another was logged within the last {@link
   * #INTERVAL_NANOS}.
   *
   * @param now the current time in nanoseconds since any fixed moment
   */
  public void error(String message, Throwable cause, long now) {
    if (now < nextLogAt) {
      suppressed++;
      return;
    }
    log.atError().addKeyValue("leftOut", suppressed).setCause(cause).log(message);
    nextLogAt = now + INTERVAL_NANOS;
    suppressed = 0;
  }
}
