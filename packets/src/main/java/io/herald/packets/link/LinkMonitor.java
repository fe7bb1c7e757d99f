package io.herald.packets.link;

import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The thread that tracks the node's network interfaces. It reads their state whenever the kernel
 * reports a change, and calls a callback if the state differs from the previous one. As an {@link
 * Executor}, it also runs slow tasks for the interfaces, such as joining multicast groups.
 */
public final class LinkMonitor implements Executor, AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /**
   * The interval at which the interfaces are read even if the kernel reports no change. Netlink
   * events can be lost when thousands occur at once.
   */
  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(30);

  /**
   * The minimum time between two scans of the interfaces. Starting pods causes hundreds of
   * interface changes; the first is handled at once, and the rest in batches.
   */
  private static final long PAUSE_NANOS = 20_000_000;

  private final LinkScanner scanner;
  private final Consumer<LinkScanner.Scan> onScan;
  private final LinkSignal signal = new LinkSignal();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final Loop loop = new Loop("wire-links", this::round);
  private volatile boolean retryRequested;
  private long scannedAt = System.nanoTime();
  private LinkScanner.Scan lastScan = LinkScanner.Scan.NONE;

  /**
   * Creates the monitor without starting its thread.
   *
   * @param onScan called with the first state of the interfaces from {@link #start}, and then on
   *     the monitor's thread with each changed state
   */
  public LinkMonitor(LinkScanner scanner, Consumer<LinkScanner.Scan> onScan) {
    this.scanner = scanner;
    this.onScan = onScan;
  }

  /**
   * Reads and reports the state of the interfaces once on the calling thread, and then starts the
   * monitor's thread.
   */
  public void start() {
    scan(true);
    loop.start();
  }

  public Loop loop() {
    return loop;
  }

  /**
   * Returns whether the kernel reports interface changes through netlink. If it does not, the
   * monitor polls the interfaces once per {@link #POLL_INTERVAL}.
   */
  public boolean hasKernelEvents() {
    return signal.isSubscribed();
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    // Wake the thread only if no wake-up is pending, so that a burst of a thousand tasks costs one
    // system call.
    if (woken.compareAndSet(false, true)) {
      signal.wake();
    }
  }

  /**
   * Makes the monitor report the state of the interfaces to its callback again after {@link
   * #POLL_INTERVAL} even if no interface has changed, so that the callback can retry what failed,
   * such as opening an interface.
   */
  public void retrySoon() {
    retryRequested = true;
  }

  private void round(Progress progress) {
    boolean retry = retryRequested;
    progress.markIdle();
    boolean changed = signal.await(retry || !hasKernelEvents() ? POLL_INTERVAL : RESYNC_INTERVAL);
    woken.set(false);
    for (Runnable task = tasks.poll(); task != null && !loop.isClosed(); task = tasks.poll()) {
      progress.markBusy();
      SenderThread.runAndLogFailure(task);
    }
    progress.markBusy();
    long now = System.nanoTime();
    boolean scanDue =
        now - scannedAt
            >= (hasKernelEvents() && !retry ? RESYNC_INTERVAL : POLL_INTERVAL).toNanos();
    if (!loop.isClosed() && (changed || scanDue)) {
      LockSupport.parkNanos(this, PAUSE_NANOS - (now - scannedAt));
      retryRequested = false;
      scan(retry);
      scannedAt = System.nanoTime();
    }
  }

  private void scan(boolean report) {
    LinkScanner.Scan scan = scanner.scan(lastScan);
    if (!scan.unreadable().isEmpty()) {
      retrySoon();
    }
    if (report || !scan.equals(lastScan)) {
      lastScan = scan;
      onScan.accept(scan);
    }
  }

  @Override
  public void close() {
    loop.close();
    signal.wake();
    if (loop.join(Duration.ofSeconds(2))) {
      signal.close();
    }
  }
}
