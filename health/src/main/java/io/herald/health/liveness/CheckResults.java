package io.herald.health.liveness;

import io.herald.model.snapshot.NodeFailure.Check;
import java.time.Duration;
import java.util.Optional;

/**
 * The results of the checks of a node whose speaker is down, and the verdict that follows.
 *
 * @param kubelet the latest result
 * @param kubeletDownFor for how many nanoseconds no kubelet probe has been answered
 * @param kubeletSeen whether its port was ever open. If not, a firewall may block it
 */
record CheckResults(
    Kubelet kubelet, long kubeletDownFor, boolean kubeletSeen, Forwarding forwarding) {

  static final CheckResults NONE = new CheckResults(Kubelet.ANSWERS, 0, false, Forwarding.UNKNOWN);

  /** Applies when lost probes confirm that something is wrong with the node. */
  private static final Duration CONFIRMED_TIMEOUT = Duration.ofSeconds(2);

  /** Applies when there is nothing to probe. */
  private static final Duration UNCONFIRMED_TIMEOUT = Duration.ofSeconds(5);

  /** An overloaded node answers late, so this is longer than for a closed port. */
  private static final Duration HANG_TIMEOUT = Duration.ofSeconds(7);

  /** A node that still forwards gets time to restart its kubelet. */
  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

  /** Adds a kubelet probe; {@code elapsed} is the time that it accounts for. */
  CheckResults kubelet(Kubelet result, long elapsed) {
    boolean open = result == Kubelet.ANSWERS || result == Kubelet.HANGS;
    long down = result == Kubelet.ANSWERS ? 0 : kubeletDownFor + elapsed;
    return new CheckResults(result, down, kubeletSeen || open, forwarding);
  }

  CheckResults forwarding(Forwarding result) {
    return new CheckResults(kubelet, kubeletDownFor, kubeletSeen, result);
  }

  /** Forgets that kubelet probes have failed. */
  CheckResults reset() {
    return new CheckResults(Kubelet.ANSWERS, 0, kubeletSeen, forwarding);
  }

  Optional<Check> failed() {
    if (kubeletSeen
        && kubeletTimeout().filter(limit -> kubeletDownFor >= limit.toNanos()).isPresent()) {
      return Optional.of(Check.KUBELET);
    }
    return forwarding == Forwarding.FAILING ? Optional.of(Check.FORWARDING) : Optional.empty();
  }

  private Optional<Duration> kubeletTimeout() {
    boolean lossy = forwarding == Forwarding.DEGRADED || forwarding == Forwarding.FAILING;
    Duration otherwise = forwarding == Forwarding.PASSING ? RESTART_TIMEOUT : UNCONFIRMED_TIMEOUT;
    return switch (kubelet) {
      case ANSWERS -> Optional.empty();
      case HANGS -> Optional.of(HANG_TIMEOUT);
      case STOPPED -> Optional.of(lossy ? CONFIRMED_TIMEOUT : otherwise);
      // Without lost probes, only a network that carries no Service traffic has failed.
      case UNREACHABLE -> lossy ? Optional.of(CONFIRMED_TIMEOUT) : Optional.empty();
    };
  }
}
