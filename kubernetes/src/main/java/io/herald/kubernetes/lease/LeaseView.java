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

  /**
   * The time after which the Lease holder's renewal counts as overdue, in tenths of the renewal
   * interval. It exceeds the interval to allow for latency, and for the holder's random jitter of
   * up to one tenth.
   */
  private static final int OVERDUE_TENTHS = 13;

  LeaseView observe(LeaseRecord record, long now) {
    return seen != null && record.isUnchangedSince(seen) ? this : new LeaseView(record, now);
  }

  /**
   * Returns how long to wait before acquiring the Lease. Zero or less means no wait.
   *
   * @param identity the candidate's identity. If the Lease already names it as the holder, the
   *     candidate's previous run wrote that, and there is no wait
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
    // Wait for the duration that the holder wrote into the Lease, but at least for this process's
    // own Lease duration.
    long duration = Math.max(record.duration().toNanos(), own.toNanos());
    return duration - (now - since);
  }

  /**
   * Returns how long it takes until the holder has missed a renewal, or zero or less if it already
   * has. That happens much sooner than {@link #nanosToWait} ends, and does not permit acquiring the
   * Lease, because the holder may only be slow.
   */
  long nanosUntilOverdue(LeaseSettings own, long now) {
    long overdue = own.renewInterval().toNanos() / 10 * OVERDUE_TENTHS - (now - since);
    return Math.min(overdue, nanosToWait(own.identity(), own.duration(), now));
  }
}
