package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The timeouts that follow from the Lease's settings. The comments name the defaults. Pure. */
record LeaseTimes(LeaseSettings settings) {
  /** A short Lease does not make the API server any faster. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

  /** The time that a write may need to reach the server, which then enforces its timeout. */
  private static final Duration TRANSIT = Duration.ofSeconds(1);

  /** How long the Lease is held after a successful renewal was sent: 10 s. */
  Duration tenure() {
    return settings.duration().minus(settings.margin());
  }

  /** How long a write that started in time may continue after the tenure: 4 s. */
  Duration writeGrace() {
    return longer(settings.margin().minus(TRANSIT), Duration.ZERO);
  }

  /** The timeout of a read or a renewal, which leaves time for a second attempt: 6 s. */
  Duration timeout() {
    return longer(tenure().multipliedBy(3).dividedBy(5), MIN_TIMEOUT);
  }

  /**
   * The timeout of a write that no tenure limits: 15 s. It outlasts the default timeout of an
   * admission webhook, so that the server's own explanation arrives.
   */
  Duration longTimeout() {
    return longer(settings.duration(), MIN_TIMEOUT);
  }

  /**
   * How long a holder waits for any answer before it gives up its term: 35 s. By then the
   * connection itself may be at fault, for example because the server's certificate was replaced.
   */
  Duration maxSilence() {
    return settings.duration().multipliedBy(2).plusSeconds(5);
  }

  private static Duration longer(Duration one, Duration other) {
    return Collections.max(List.of(one, other));
  }
}
