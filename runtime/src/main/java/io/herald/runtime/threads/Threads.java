package io.herald.runtime.threads;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates daemon threads, which do not keep the process alive. */
public final class Threads {

  private static final long IDLE_SECONDS = 5;

  private Threads() {}

  public static void start(String name, Runnable task) {
    daemon(name, task).start();
  }

  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Returns a pool of up to {@code count} daemon threads, each of which ends after it has been idle
   * for {@link #IDLE_SECONDS} seconds.
   *
   * @param capacity the number of tasks that may wait in the queue. Further tasks are rejected
   */
  public static ThreadPoolExecutor pool(String name, int count, int capacity) {
    AtomicInteger number = new AtomicInteger();
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(capacity),
            task -> daemon(name + "-" + number.incrementAndGet(), task));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
