package io.herald.allocator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this process's allocator works, across its restarts. It recovers from a single
 * failure by restarting; repeated failures have to be reported. Thread-safe.
 */
public final class AllocatorHealth {

  static final int MAX_FAILURES = 3;

  static final Duration FAILURE_WINDOW = Duration.ofMinutes(5);

  /** The allocator sends a heartbeat every few seconds, and no single step takes this long. */
  static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(1);

  private final LongSupplier nanoTime;

  /** The times of the most recent failures, the newest last. */
  private final Deque<Long> recentFailures = new ArrayDeque<>();

  private String lastFailure = "";
  private long failures;
  private long lastHeartbeat;

  /** The time at which the allocator started; null while it is not running. */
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

  /** Records a heartbeat. Waiting for the Lease or for CPU time also counts as being alive. */
  public synchronized void heartbeat() {
    lastHeartbeat = nanoTime.getAsLong();
  }

  /** The number of failures since the process started. */
  public synchronized long failures() {
    return failures;
  }

  /** Describes a lasting failure of the allocator; empty if it works. */
  public synchronized String problem() {
    if (recentFailures.size() >= MAX_FAILURES
        && nanoTime.getAsLong() - recentFailures.getFirst() <= FAILURE_WINDOW.toNanos()) {
      return "the allocator keeps failing: " + lastFailure;
    }
    return nanosSinceHeartbeat() > HEARTBEAT_TIMEOUT.toNanos()
        ? "the allocator has been stuck for " + nanosSinceHeartbeat() / 1_000_000_000 + " s"
        : "";
  }

  /** Whether the allocator keeps failing or is stuck, so that another one should take over. */
  synchronized boolean shouldStepDown() {
    return runningSince != null
        && (failures - failuresBefore >= MAX_FAILURES
            || nanosSinceHeartbeat() > HEARTBEAT_TIMEOUT.toNanos());
  }

  private long nanosSinceHeartbeat() {
    return runningSince == null ? 0 : nanoTime.getAsLong() - Math.max(lastHeartbeat, runningSince);
  }
}
