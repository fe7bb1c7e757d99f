package io.herald.packets.link;

import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The thread that follows the node's interfaces: it reads their state whenever the kernel reports a
 * change, and passes on differences. It also does slow work: opening captures and joining groups.
 */
public final class LinkMonitor implements Executor, AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The state is read this often anyway, since events can be lost when thousands come at once. */
  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(30);

  /** Starting pods causes hundreds of changes. All but the first are handled in batches. */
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
   * Prepares the thread; {@link #start} makes it run.
   *
   * @param onScan gets the first state and each different one, on the monitor's thread
   */
  public LinkMonitor(LinkScanner scanner, Consumer<LinkScanner.Scan> onScan) {
    this.scanner = scanner;
    this.onScan = onScan;
  }

  /** Reads the first state on the calling thread, then starts the monitor's own. */
  public void start() {
    scan(true);
    loop.start();
  }

  public Loop loop() {
    return loop;
  }

  /** Whether the kernel reports changes; otherwise they are found every second. */
  public boolean hasKernelEvents() {
    return signal.isSubscribed();
  }

  /** Runs {@code task} soon on this thread. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    // One system call wakes the thread for a thousand addresses that come at once.
    if (woken.compareAndSet(false, true)) {
      signal.wake();
    }
  }

  /** Reports the state again in a second even if it is unchanged, to retry after a failure. */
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
      WireThread.guarded(task);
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
