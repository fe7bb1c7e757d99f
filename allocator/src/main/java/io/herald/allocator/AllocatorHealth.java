package io.herald.allocator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this speaker's allocator works, across restarts of the allocator. After a single
 * failure, the allocator simply starts over. It has a problem if it fails {@link #MAX_FAILURES}
 * times within {@link #FAILURE_WINDOW}, or gives no sign of life for {@link #HEARTBEAT_TIMEOUT}.
 *
 * <p>While there is a problem, the speaker is not ready, which stops a rolling update at the first
 * bad node, and the event {@code AllocatorFailed} names the cause. The speaker stays alive, because
 * a restart would move its addresses and repair nothing. Thread-safe.
 */
public final class AllocatorHealth {

  static final int MAX_FAILURES = 3;

  static final Duration FAILURE_WINDOW = Duration.ofMinutes(5);

  /**
   * How long the allocator may go without calling {@link #heartbeat} before it counts as stuck. A
   * working allocator calls it once per {@code AllocatorSupervisor.HEARTBEAT_INTERVAL}, and no
   * allocation pass takes as long as this timeout.
   */
  static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(1);

  private final LongSupplier nanoTime;

  /** The times of the allocator's last {@link #MAX_FAILURES} failures, the newest last. */
  private final Deque<Long> recentFailures = new ArrayDeque<>();

  private String lastFailure = "";
  private long failures;
  private long lastHeartbeat;

  /**
   * The time at which this speaker began to contend for the Lease; null while it runs no allocator.
   */
  private @Nullable Long runningSince;

  private long failuresBefore;

  public AllocatorHealth() {
    this(System::nanoTime);
  }

  AllocatorHealth(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    lastHeartbeat = nanoTime.getAsLong();
  }

  /** Records that this speaker's allocator has started to contend for the Lease. */
  synchronized void recordStart() {
    runningSince = nanoTime.getAsLong();
    failuresBefore = failures;
  }

  synchronized void recordStop() {
    runningSince = null;
  }

  synchronized void failed(Throwable cause) {
    failures++;
    lastFailure = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    recentFailures.addLast(nanoTime.getAsLong());
    if (recentFailures.size() > MAX_FAILURES) {
      recentFailures.removeFirst();
    }
    lastHeartbeat = nanoTime.getAsLong();
  }

  /**
   * Records a sign of life of the allocator, so that it does not count as stuck. This is also
   * called while the allocator waits for the Lease, and after the whole process was starved of CPU
   * time.
   */
  public synchronized void heartbeat() {
    lastHeartbeat = nanoTime.getAsLong();
  }

  /** Returns how often the allocator has failed since the process started. */
  public synchronized long failures() {
    return failures;
  }

  /**
   * Returns a message if the allocator keeps failing or is stuck, and otherwise an empty string.
   */
  public synchronized String problem() {
    if (recentFailures.size() >= MAX_FAILURES
        && nanoTime.getAsLong() - recentFailures.getFirst() <= FAILURE_WINDOW.toNanos()) {
      return "the allocator keeps failing: " + lastFailure;
    }
    return nanosSinceHeartbeat() > HEARTBEAT_TIMEOUT.toNanos()
        ? "the allocator has been stuck for " + nanosSinceHeartbeat() / 1_000_000_000 + " s"
        : "";
  }

  /**
   * Returns whether this speaker should leave the Lease to another one, because its allocator is
   * stuck or has failed {@link #MAX_FAILURES} times since it began to contend.
   */
  synchronized boolean shouldStepDown() {
    return runningSince != null
        && (failures - failuresBefore >= MAX_FAILURES
            || nanosSinceHeartbeat() > HEARTBEAT_TIMEOUT.toNanos());
  }

  private long nanosSinceHeartbeat() {
    return runningSince == null ? 0 : nanoTime.getAsLong() - Math.max(lastHeartbeat, runningSince);
  }
}
