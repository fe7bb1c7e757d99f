package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Derives the timeouts of the election from the Lease's settings. */
record LeaseTimes(LeaseSettings settings) {
  /**
   * The lower bound for the timeout of a request. Timeouts shrink with the Lease's duration, but
   * the API server is no faster for a short Lease.
   */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The time allowed for a write to reach the API server. A write must time out this long before
   * the Lease can expire, because the server counts the timeout only from the write's arrival.
   */
  private static final Duration TRANSIT = Duration.ofSeconds(1);

  /**
   * Returns how long the holder may start writes after it sent a successful renewal: 10 s by
   * default.
   */
  Duration renewDeadline() {
    return settings.duration().minus(settings.margin());
  }

  /**
   * Returns how long a write may continue after the holder has stopped starting new ones for lack
   * of a renewal: 4 s by default.
   */
  Duration writeGrace() {
    return longer(settings.margin().minus(TRANSIT), Duration.ZERO);
  }

  /**
   * Returns the timeout for reading or renewing the Lease: 6 s by default. It leaves time for a
   * second attempt before the holder must stop writing.
   */
  Duration timeout() {
    return longer(renewDeadline().multipliedBy(3).dividedBy(5), MIN_TIMEOUT);
  }

  /**
   * Returns the timeout for acquiring the Lease, and for renewing it after a failed attempt: 15 s
   * by default. That is longer than the default timeout of an admission webhook, so if a webhook
   * hangs, the server's own error message arrives in time.
   */
  Duration longTimeout() {
    return longer(settings.duration(), MIN_TIMEOUT);
  }

  /**
   * Returns how long a holder may go without a successful read or write of the Lease before it
   * gives the Lease up: 35 s by default. By then the connection itself may be at fault, for example
   * because the server's certificate was replaced, so a new one is needed.
   */
  Duration maxSilence() {
    return settings.duration().multipliedBy(2).plusSeconds(5);
  }

  private static Duration longer(Duration one, Duration other) {
    return Collections.max(List.of(one, other));
  }
}
