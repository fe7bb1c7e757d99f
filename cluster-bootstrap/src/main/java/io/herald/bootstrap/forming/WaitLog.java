package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs what a speaker is waiting for, whenever the reason changes. It logs nothing during the first
 * {@link #PAUSE}, so that a normal start stays quiet, and then at most one line per {@link #PAUSE}.
 * Thread-safe.
 */
public final class WaitLog {
  /**
   * The delay before the first "waiting for" line is logged, and the minimum interval between such
   * lines.
   */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final Logger log;
  private final LongSupplier nanoTime;
  private long loggedAt;
  private String lastLogged = "";

  public WaitLog(Logger log, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
    this.loggedAt = nanoTime.getAsLong();
  }

  public synchronized void waitsFor(String reason) {
    long now = nanoTime.getAsLong();
    if (now - loggedAt >= PAUSE.toNanos() && !reason.equals(lastLogged)) {
      loggedAt = now;
      lastLogged = reason;
      log.info("waiting for {}", reason);
    }
  }
}
