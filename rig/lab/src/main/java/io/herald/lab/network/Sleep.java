package io.herald.lab.network;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Sleeps for the whole time, unless the thread is interrupted. A single {@link
 * LockSupport#parkNanos} does not: it returns at once if an earlier wait has left a permit.
 */
public final class Sleep {
  private Sleep() {}

  public static void during(Duration length) {
    until(System.nanoTime() + length.toNanos());
  }

  /** Sleeps until a value of {@link System#nanoTime()}. */
  public static void until(long moment) {
    while (moment - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(moment - System.nanoTime());
    }
  }
}
