package io.herald.runtime.threads;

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
  private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  @FunctionalInterface
  public interface Iteration {

    /**
     * Does one iteration of the loop's work. It may block while it waits for more work.
     *
     * @param progress the thread's health record. Call {@link Progress#markIdle} before a wait and
     *     {@link Progress#markBusy} after it. An iteration that never returns must also call {@link
     *     Progress#recordSuccess}
     * @throws InterruptedException to end this iteration. The loop itself ends only if it has been
     *     closed
     */
    void run(Progress progress) throws InterruptedException;
  }

  private final Iteration iteration;
  private final Thread thread;
  private final Progress progress;
  private final ThrottledErrorLog errorLog = new ThrottledErrorLog(log);
  private final long origin = System.nanoTime();
  private volatile boolean closed;

  /** Creates the loop and its daemon thread, but does not start the thread. */
  public Loop(String name, Iteration iteration) {
    this.iteration = iteration;
    thread = Threads.daemon(name, this::run);
    progress = new Progress(thread);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    BackOff backOff = BackOff.exact(MIN_BACKOFF, MAX_BACKOFF);
    while (!closed) {
      try {
        progress.markBusy();
        iteration.run(progress);
        progress.markIdle();
        progress.recordSuccess();
        backOff.reset();
      } catch (InterruptedException e) {
        log.trace("{} was interrupted", thread.getName(), e);
      } catch (Throwable e) {
        if (!closed) {
          progress.recordFailure(e);
          errorLog.error(thread.getName() + " failed, trying again", e, System.nanoTime() - origin);
          LockSupport.parkNanos(this, backOff.next().toNanos());
        }
      }
    }
  }

  /**
   * Unparks the loop's thread. If the thread is backing off after a failure, the next iteration
   * starts at once.
   */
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
   * Returns why the loop's thread is unhealthy: it has ended, is stuck, or keeps failing. The
   * result is an empty string if the thread is healthy, has not been started, or has been closed.
   *
   * @param limit the longest time that an iteration may take, not counting its waits, and for which
   *     iterations may keep failing
   */
  public String problem(Duration limit) {
    return closed || thread.getState() == Thread.State.NEW ? "" : progress.problem(limit);
  }

  /**
   * Stops the loop after the current iteration. That iteration is interrupted, unless it has made
   * this call itself.
   */
  @Override
  public void close() {
    closed = true;
    if (!isCurrent()) {
      thread.interrupt();
    }
  }

  /**
   * Waits at most {@code timeout} for the loop's thread to end, and returns whether it has ended.
   */
  public boolean join(Duration timeout) {
    try {
      thread.join(Math.max(1, timeout.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }
}
