package io.herald.cluster.trouble;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The time within which the cluster must be healthy after a step. Not thread-safe.
 *
 * <p>Clients of a restarted API server reconnect with a backoff, and refused writes are retried
 * with a backoff too. Until kube-proxy and the controllers have caught up, no load balancer can
 * serve a new Service.
 */
final class Bound {
  /** Less than the 50 s after which Kubernetes notices a silent node by itself. */
  private static final Duration FAILOVER = Duration.ofSeconds(40);

  private final Duration limit;
  private final Duration catchingUp;
  private OptionalLong apiBack = OptionalLong.empty();

  /**
   * @param limit the usual bound
   * @param catchingUp how long Kubernetes components may lag after the API server has recovered
   */
  Bound(Duration limit, Duration catchingUp) {
    this.limit = limit;
    this.catchingUp = catchingUp;
  }

  /**
   * Returns the bound of a step. Call it for each step, in order.
   *
   * @param end when the step's last fault ended, as {@link System#nanoTime}
   */
  Duration after(Step step, long end) {
    if (step.hits().stream().anyMatch(hit -> hit.trouble().causesBackoff())) {
      apiBack = OptionalLong.of(end);
    }
    return orUntilCaughtUp(limit, end);
  }

  /**
   * Returns how soon other nodes must serve the addresses of a failed node.
   *
   * @param begin when the node failed, as {@link System#nanoTime}
   */
  Duration failover(long begin) {
    return orUntilCaughtUp(limit.compareTo(FAILOVER) < 0 ? limit : FAILOVER, begin);
  }

  private Duration orUntilCaughtUp(Duration usual, long now) {
    if (apiBack.isEmpty()) {
      return usual;
    }
    var left = catchingUp.minusNanos(now - apiBack.getAsLong());
    return left.compareTo(usual) > 0 ? left : usual;
  }
}
