package io.herald.packets.link;

import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that announces and probes. It runs commands in order, and timed work in between. */
public final class WireThread implements Executor, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(WireThread.class);
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final LongUnaryOperator pump;
  private final Loop loop = new Loop("wire-announcer", this::round);

  /**
   * Prepares the thread.
   *
   * @param pump does what is due at the given {@link System#nanoTime}, and returns when to call it
   *     again, {@link Long#MAX_VALUE} for not before the next command
   */
  public WireThread(LongUnaryOperator pump) {
    this.pump = pump;
  }

  public void start() {
    loop.start();
  }

  public Loop loop() {
    return loop;
  }

  /** Runs {@code command} soon, after those given before it. */
  @Override
  public void execute(Runnable command) {
    commands.add(command);
    loop.wake();
  }

  private void round(Progress progress) {
    for (Runnable next = commands.poll(); next != null; next = commands.poll()) {
      progress.markBusy();
      guarded(next);
    }
    long due = pump.applyAsLong(System.nanoTime());
    progress.markIdle();
    if (commands.isEmpty()) {
      LockSupport.parkNanos(this, due == Long.MAX_VALUE ? due : due - System.nanoTime());
    }
  }

  /** One failed command must not delay the others. */
  static void guarded(Runnable command) {
    try {
      command.run();
    } catch (RuntimeException e) {
      log.error("a command to the wire failed", e);
    }
  }

  /** Ends the thread and drops waiting commands. */
  @Override
  public void close() {
    loop.close();
    loop.join(Duration.ofSeconds(2));
  }
}
