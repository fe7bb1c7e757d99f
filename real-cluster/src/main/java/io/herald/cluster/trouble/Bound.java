package io.herald.cluster.trouble;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * How soon after a step all must be well. Not thread-safe.
 *
 * <p>An API server that is back is not yet heard by all. Until kube-proxy and the controllers watch
 * it again, no load balancer can make a new Service's page come.
 */
final class Bound {
  private final Duration limit;
  private final Duration catchingUp;
  private OptionalLong apiBack = OptionalLong.empty();

  /**
   * @param limit the usual bound
   * @param catchingUp how long Kubernetes' own programs may lag behind an API server that is back
   */
  Bound(Duration limit, Duration catchingUp) {
    this.limit = limit;
    this.catchingUp = catchingUp;
  }

  /**
   * The bound of a step; to be called for each, in their order.
   *
   * @param end when its last trouble ended, as {@link System#nanoTime}
   */
  Duration after(Step step, long end) {
    if (step.hits().stream().anyMatch(hit -> hit.trouble() == Trouble.API)) {
      apiBack = OptionalLong.of(end);
    }
    if (apiBack.isEmpty()) {
      return limit;
    }
    var left = catchingUp.minusNanos(end - apiBack.getAsLong());
    return left.compareTo(limit) > 0 ? left : limit;
  }
}
