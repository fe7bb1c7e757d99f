package io.herald.lab.network;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits with a timeout for operations that should be quick, so that a hung lab does not block its
 * user.
 */
public final class Patience {

  /** Long enough for an operation of a few seconds, even on a busy machine. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private Patience() {}

  /**
   * Waits for a thread to end.
   *
   * @throws LabException if it does not end in time
   */
  public static void join(Thread thread) throws InterruptedException {
    thread.join(LIMIT.toMillis());
    if (thread.isAlive()) {
      throw new LabException("thread " + thread.getName() + " does not end");
    }
  }

  /**
   * Waits for a result, even if the thread is interrupted, because a lab is removed after Ctrl-C.
   *
   * @param what a description of the operation, for the error message
   * @throws LabException if there is no result in time
   */
  public static <T> T get(Future<T> result, String what) throws ExecutionException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } catch (TimeoutException e) {
      throw new LabException("waited " + LIMIT.toSeconds() + " s in vain for " + what, e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Waits for a latch.
   *
   * @return whether it was released in time
   */
  public static boolean await(CountDownLatch over) {
    try {
      return over.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Waits for a program to exit, and kills it after the timeout.
   *
   * @return the exit status
   * @throws LabException if the program had to be killed
   */
  public static int waitFor(Process process, String name) throws InterruptedException {
    if (process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
      return process.exitValue();
    }
    process.destroyForcibly();
    throw new LabException(name + " was not done after " + LIMIT.toSeconds() + " s");
  }

  /**
   * Kills a program after its timeout, even while its output is being read.
   *
   * @return a thread that the caller must interrupt when the program has finished
   */
  public static Thread killAfter(Process process, Duration limit) {
    var watchdog =
        new Thread(
            () -> {
              try {
                if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                  process.destroyForcibly();
                }
              } catch (InterruptedException e) {
                // The program is done.
              }
            },
            "lab-program-limit");
    watchdog.setDaemon(true);
    watchdog.start();
    return watchdog;
  }
}
