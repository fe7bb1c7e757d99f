package io.herald.speaker.page;

import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last {@link Roster}, and reads it again while a browser polls. A slow API server delays
 * the page by at most {@link #READ_TIMEOUT}. Thread-safe.
 */
final class RosterCache {
  private static final Logger log = LoggerFactory.getLogger(RosterCache.class);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

  /** A roster is reused for this time for each pod in it, so a large one is read less often. */
  private static final Duration REUSE_PER_POD = Duration.ofMillis(300);

  /** How long a roster that is due to be read again still counts as current. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** Reads the roster, and may block. */
  @FunctionalInterface
  interface Source {
    Roster read(boolean withNodes) throws IOException;
  }

  /**
   * The last roster that was read.
   *
   * @param current whether it is recent enough to judge the speakers by the status of their pods
   */
  record Known(Roster roster, boolean current) {}

  private final Source source;
  private final LongSupplier nanoTime;
  private CompletableFuture<Boolean> reading = CompletableFuture.completedFuture(false);
  private Roster roster = Roster.EMPTY;
  private long reuseUntil;
  private long currentUntil;

  RosterCache(Source source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
    reuseUntil = nanoTime.getAsLong();
    currentUntil = reuseUntil;
  }

  /** Returns the roster, after reading it again if that is due and the API server is quick. */
  synchronized CompletableFuture<Known> get(boolean withNodes) {
    if (!reading.isDone() || nanoTime.getAsLong() - reuseUntil < 0) {
      return CompletableFuture.completedFuture(known());
    }
    reading =
        CompletableFuture.supplyAsync(
            () -> read(withNodes), task -> Threads.start("herald-page", task));
    return reading
        .copy()
        .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((done, failure) -> known());
  }

  private synchronized Known known() {
    return new Known(roster, nanoTime.getAsLong() - currentUntil < 0);
  }

  private boolean read(boolean withNodes) {
    try {
      keep(source.read(withNodes));
      return true;
    } catch (IOException e) {
      log.debug("cannot list the speakers for the status page", e);
      return false;
    }
  }

  private synchronized void keep(Roster next) {
    roster = next;
    reuseUntil = nanoTime.getAsLong() + REUSE_PER_POD.multipliedBy(next.hosts().size()).toNanos();
    currentUntil = reuseUntil + GRACE.toNanos();
  }
}
