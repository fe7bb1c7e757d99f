package io.herald.kubernetes.endpoints;

import io.herald.kubernetes.client.Timeouts;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;

/**
 * Chooses the timeouts of the idempotent requests about one dead node. They are short at first,
 * because the node may have run an API server or etcd's leader. Once that was not enough, the
 * server counts as slow, and that request and all later ones get the usual timeout. Thread-safe.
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
