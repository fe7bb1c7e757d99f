package io.herald.model.threads;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that repeats its work until it is closed. Anything that an iteration throws, even a JVM
 * error, is logged, and the next iteration follows after an exponential backoff. {@link #problem}
 * reports whether the thread is healthy.
 */
public final class Loop implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Loop.class);
  private static final long MIN_BACKOFF_NANOS = 100_000_000L;
  private static final long MAX_BACKOFF_NANOS = 5_000_000_000L;

  @FunctionalInterface
  public interface Round {

    /**
     * Does one iteration of the work, and may block waiting for more.
     *
     * @param progress must be told when the iteration waits, and of successes if it never returns
     * @throws InterruptedException to end the iteration; the loop ends only if it is closed
     */
    void run(Progress progress) throws InterruptedException;
  }

  private final Round round;
  private final Thread thread;
  private final Progress progress;
  private final ThrottledErrorLog errorLog = new ThrottledErrorLog(log);
  private final long origin = System.nanoTime();
  private volatile boolean closed;

  /** Creates the thread without starting it. */
  public Loop(String name, Round round) {
    this.round = round;
    thread = Threads.daemon(name, this::run);
    progress = new Progress(thread);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    long pause = MIN_BACKOFF_NANOS;
    while (!closed) {
      try {
        progress.markBusy();
        round.run(progress);
        progress.markIdle();
        progress.recordSuccess();
        pause = MIN_BACKOFF_NANOS;
      } catch (InterruptedException e) {
        log.trace("{} was interrupted", thread.getName(), e);
      } catch (Throwable e) {
        if (!closed) {
          progress.recordFailure(e);
          errorLog.error(thread.getName() + " failed, trying again", e, System.nanoTime() - origin);
          LockSupport.parkNanos(this, pause);
          pause = Math.min(2 * pause, MAX_BACKOFF_NANOS);
        }
      }
    }
  }

  /** Unparks the thread, which also ends the backoff after a failure. */
  public void wake() {
    LockSupport.unpark(thread);
  }

  public boolean isClosed() {
    return closed;
  }

  public boolean isCurrent() {
    return Thread.currentThread() == thread;
  }

  /**
   * Returns why the thread is unhealthy (it has ended, is stuck or keeps failing), or else "".
   *
   * @param limit the longest time that an iteration may take, not counting waits
   */
  public String problem(Duration limit) {
    return closed || thread.getState() == Thread.State.NEW ? "" : progress.problem(limit);
  }

  /** Interrupts the current iteration, which becomes the last one. */
  @Override
  public void close() {
    closed = true;
    if (!isCurrent()) {
      thread.interrupt();
    }
  }

  /** Waits at most this long for the thread to end, and returns whether it has. */
  public boolean join(Duration timeout) {
    try {
      thread.join(Math.max(1, timeout.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }
}
