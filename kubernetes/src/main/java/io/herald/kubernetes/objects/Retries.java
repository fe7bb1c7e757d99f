package io.herald.kubernetes.objects;

import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.BackOff;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;

/** Retries a request after a transient failure. */
final class Retries {

  private static final int LIMIT = 4;
  private static final Duration FIRST_WAIT = Duration.ofMillis(100);
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  private Retries() {}

  /**
   * Sends the request until it succeeds, fails permanently, or runs out of attempts. Gives up at
   * once if the server is known to be unreachable.
   *
   * @throws ApiException the last failure
   */
  static <T> T send(ApiConnection connection, Request<T> request)
      throws ApiException, InterruptedException {
    BackOff backOff = new BackOff(FIRST_WAIT, LONGEST_WAIT);
    for (int attempt = 1; ; attempt++) {
      try {
        return request.send();
      } catch (ApiException e) {
        ApiProblem problem = ApiProblem.of(e);
        if (!problem.isPassing() || attempt == LIMIT || !connection.reachability().isReachable()) {
          throw e;
        }
        Duration wait = backOff.next();
        Duration asked = problem.retryAfter().orElse(Duration.ZERO);
        Duration longer = asked.compareTo(wait) > 0 ? asked : wait;
        Thread.sleep(Math.min(longer.toMillis(), LONGEST_WAIT.toMillis()));
      }
    }
  }

  @FunctionalInterface
  interface Request<T> {
    T send() throws ApiException, InterruptedException;
  }
}
