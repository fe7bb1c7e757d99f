package io.herald.kubernetes.endpoints;

import io.herald.kubernetes.client.Timeouts;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;

/**
 * Sends the idempotent requests that mark one dead node's pods as not ready, and chooses their
 * timeouts. The short {@code Timeouts.FIRST_ATTEMPT} applies at first, because the dead node may
 * have run an API server or the etcd leader, in which case a retry succeeds sooner than waiting. If
 * a request gets no response or a 429, it is sent again, and from then on all requests get {@code
 * Timeouts.REQUEST}. Thread-safe.
 */
final class UrgentRequests {

  private static final int NO_RESPONSE = 0;
  private static final int TOO_MANY_REQUESTS = 429;

  @FunctionalInterface
  interface Request<T> {
    T send(Duration timeout) throws ApiException;
  }

  private volatile boolean slow;

  <T> T send(Request<T> request) throws ApiException {
    if (!slow) {
      try {
        return request.send(Timeouts.FIRST_ATTEMPT);
      } catch (ApiException e) {
        if (e.getCode() != NO_RESPONSE && e.getCode() != TOO_MANY_REQUESTS) {
          throw e;
        }
        slow = true;
      }
    }
    return request.send(Timeouts.REQUEST);
  }
}
