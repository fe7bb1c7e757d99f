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

  static final int MANY = 3;

  static final Duration WITHIN = Duration.ofMinutes(5);

  /** The allocator sends a heartbeat every few seconds, and no single step takes this long. */
  static final Duration SILENCE = Duration.ofMinutes(1);

  private final LongSupplier nanoTime;

  /** The times of the most recent failures, the newest last. */
  private final Deque<Long> recent = new ArrayDeque<>();

  private String last = "";
  private long failures;
  private long sign;

  /** The time at which the allocator started; null while it is not running. */
  private @Nullable Long here;

  private long failuresBefore;

  public AllocatorHealth() {
    this(System::nanoTime);
  }

  AllocatorHealth(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    sign = nanoTime.getAsLong();
  }

  /** Records that this speaker's allocator has started to contend for the Lease. */
  synchronized void begins() {
    here = nanoTime.getAsLong();
    failuresBefore = failures;
  }

  synchronized void ends() {
    here = null;
  }

  synchronized void failed(Throwable cause) {
    failures++;
    last = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    recent.addLast(nanoTime.getAsLong());
    if (recent.size() > MANY) {
      recent.removeFirst();
    }
    sign = nanoTime.getAsLong();
  }

  /** Records a heartbeat. Waiting for the Lease or for CPU time also counts as being alive. */
  public synchronized void signOfLife() {
    sign = nanoTime.getAsLong();
  }

  /** The number of failures since the process started. */
  public synchronized long failures() {
    return failures;
  }

  /** Describes a lasting failure of the allocator; empty if it works. */
  public synchronized String problem() {
    if (recent.size() >= MANY && nanoTime.getAsLong() - recent.getFirst() <= WITHIN.toNanos()) {
      return "the allocator fails again and again: " + last;
    }
    return silent() > SILENCE.toNanos()
        ? "the allocator has been at one thing for " + silent() / 1_000_000_000 + " s"
        : "";
  }

  /** Whether the allocator keeps failing or is stuck, so that another one should take over. */
  synchronized boolean isHopeless() {
    return here != null && (failures - failuresBefore >= MANY || silent() > SILENCE.toNanos());
  }

  private long silent() {
    return here == null ? 0 : nanoTime.getAsLong() - Math.max(sign, here);
  }
}
