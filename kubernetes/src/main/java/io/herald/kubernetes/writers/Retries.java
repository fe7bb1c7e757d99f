package io.herald.kubernetes.writers;

import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Timeouts;
import io.herald.runtime.threads.BackOff;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;

/** Retries a request after a transient failure. */
final class Retries {

  private static final int MAX_ATTEMPTS = 4;
  private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

  private Retries() {}

  /**
   * Sends the request until it succeeds, fails permanently, or has failed four times. There is no
   * retry if the server is known to be unreachable.
   *
   * @throws ApiException the last failure
   */
  static <T> T send(ApiConnection connection, Request<T> request)
      throws ApiException, InterruptedException {
    BackOff backOff = BackOff.withJitter(MIN_BACKOFF, MAX_BACKOFF);
    for (int attempt = 1; ; attempt++) {
      try {
        return request.send();
      } catch (ApiException e) {
        ApiProblem problem = ApiProblem.of(e);
        if (!problem.isTransient()
            || attempt == MAX_ATTEMPTS
            || !connection.reachability().isReachable()) {
          throw e;
        }
        Duration wait = backOff.next();
        Duration asked = problem.retryAfter().orElse(Duration.ZERO);
        Duration longer = asked.compareTo(wait) > 0 ? asked : wait;
        Thread.sleep(Math.min(longer.toMillis(), Timeouts.REQUEST.toMillis()));
      }
    }
  }

  @FunctionalInterface
  interface Request<T> {
    T send() throws ApiException, InterruptedException;
  }
}
