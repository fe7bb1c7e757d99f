package io.herald.lab.probe;

import io.herald.lab.network.Patience;
import java.util.concurrent.locks.LockSupport;

/**
 * Calls a task at fixed times on a dedicated thread. A late call does not delay the following ones.
 * Calls that were missed because the machine stalled are skipped.
 */
final class Ticker {
  /** The task to call. {@code now} is {@link System#nanoTime()}. */
  interface Task {
    void tick(long now);
  }

  private final Thread thread;
  private volatile boolean stopped;

  Ticker(String name, long intervalNanos, Task task) {
    thread = new Thread(() -> run(intervalNanos, task), name);
    thread.setDaemon(true);
    thread.setPriority(Thread.MAX_PRIORITY);
    thread.start();
  }

  void stop() throws InterruptedException {
    stopped = true;
    LockSupport.unpark(thread);
    Patience.join(thread);
  }

  private void run(long interval, Task task) {
    long next = System.nanoTime();
    while (!stopped) {
      long now = System.nanoTime();
      if (now < next) {
        LockSupport.parkNanos(next - now);
      } else {
        task.tick(now);
        next = Math.max(next + interval, now - interval);
      }
    }
  }
}
