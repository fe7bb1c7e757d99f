package io.herald.packets.link;

import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that sends announcements and probes. It runs queued commands in order, and after each
 * batch of commands calls a function that sends the packets that are due. Replies to ARP and NDP
 * requests are sent by the capture threads instead.
 */
public final class SenderThread implements Executor, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(SenderThread.class);

  /**
   * The most commands that run before the packets that are due are sent, so that a stream of
   * commands cannot keep announcements from being sent.
   */
  private static final int MAX_COMMANDS_PER_ROUND = 20_000;

  /**
   * The most commands that captured frames may have queued at once through {@link #executeMerged}.
   * Further ones are dropped, so that a flood of frames cannot exhaust the heap.
   */
  static final int MAX_MERGED = 20_000;

  private final Set<Object> mergedKeys = ConcurrentHashMap.newKeySet();
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final LongUnaryOperator pump;
  private final Loop loop = new Loop("wire-announcer", this::round);

  /**
   * Creates the thread without starting it.
   *
   * @param pump receives the current {@link System#nanoTime}, sends the packets that are due, and
   *     returns the time at which to call it again, or {@link Long#MAX_VALUE} if nothing is due
   *     before the next command
   */
  public SenderThread(LongUnaryOperator pump) {
    this.pump = pump;
  }

  public void start() {
    loop.start();
  }

  public Loop loop() {
    return loop;
  }

  /** Queues {@code command} to run on this thread, after the commands that were queued earlier. */
  @Override
  public void execute(Runnable command) {
    commands.add(command);
    loop.wake();
  }

  /**
   * Queues a command in reaction to a captured frame. The command is dropped if one with an equal
   * key is still waiting, or if {@link #MAX_MERGED} such commands are. Any host on the network can
   * send frames faster than their commands run, so the queue would otherwise grow without limit.
   */
  public void executeMerged(Object key, Runnable command) {
    if (mergedKeys.size() < MAX_MERGED && mergedKeys.add(key)) {
      execute(
          () -> {
            mergedKeys.remove(key);
            command.run();
          });
    }
  }

  private void round(Progress progress) {
    for (int i = 0; i < MAX_COMMANDS_PER_ROUND; i++) {
      Runnable next = commands.poll();
      if (next == null) {
        break;
      }
      progress.markBusy();
      runAndLogFailure(next);
    }
    long due = pump.applyAsLong(System.nanoTime());
    progress.markIdle();
    if (commands.isEmpty()) {
      LockSupport.parkNanos(this, due == Long.MAX_VALUE ? due : due - System.nanoTime());
    }
  }

  /**
   * Runs a command and logs its exception instead of throwing it, so that one failed command does
   * not delay the commands that are queued after it.
   */
  static void runAndLogFailure(Runnable command) {
    try {
      command.run();
    } catch (RuntimeException e) {
      log.error("a task of the packet I/O failed", e);
    }
  }

  /**
   * Stops the thread, and waits up to 2 s for it to end. Commands that are still queued may never
   * run.
   */
  @Override
  public void close() {
    loop.close();
    loop.join(Duration.ofSeconds(2));
  }
}
