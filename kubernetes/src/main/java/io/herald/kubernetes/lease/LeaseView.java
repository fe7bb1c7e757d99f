package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long the Lease has been unchanged, as seen by a candidate. Times are nanoseconds of
 * the candidate's monotonic clock, so the wait does not depend on the holder's timestamps.
 *
 * @param seen the Lease at its last observed change; {@code null} before the first observation
 * @param since when that change was observed
 */
record LeaseView(@Nullable LeaseRecord seen, long since) {
  static final LeaseView NONE = new LeaseView(null, 0);

  /** A renewal is overdue after 1.3 intervals. Up to 0.1 of that is the holder's own jitter. */
  private static final int OVERDUE_TENTHS = 13;

  LeaseView observe(LeaseRecord record, long now) {
    return seen != null && record.isUnchangedSince(seen) ? this : new LeaseView(record, now);
  }

  /**
   * Returns how long to wait before acquiring the Lease. Zero or less means no wait.
   *
   * @param identity the candidate; if it is the holder, the entry is from its previous run
   * @param own the Lease duration that the candidate would write
   */
  long nanosToWait(String identity, Duration own, long now) {
    LeaseRecord record = seen;
    if (record == null) {
      return own.toNanos();
    }
    if (record.holder().isEmpty() || record.holder().equals(identity)) {
      return 0;
    }
    // Wait for the holder's Lease duration, but never less than our own.
    long duration = Math.max(record.duration().toNanos(), own.toNanos());
    return duration - (now - since);
  }

  /**
   * Returns how long to wait until the holder has missed a renewal. Zero or less means no wait.
   * This is much sooner than {@link #nanosToWait}, and proves nothing: the holder may only be slow.
   */
  long nanosUntilOverdue(LeaseSettings own, long now) {
    long overdue = own.renewInterval().toNanos() / 10 * OVERDUE_TENTHS - (now - since);
    return Math.min(overdue, nanosToWait(own.identity(), own.duration(), now));
  }
}
