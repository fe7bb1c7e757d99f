package io.herald.kubernetes.watch;

import io.herald.actors.snapshot.ServiceKey;
import java.util.Optional;

/**
 * What an EndpointSlice says.
 *
 * @param service empty for a slice that belongs to no Service
 * @param serving the nodes of the endpoints that serve
 * @param ready the nodes of those that are ready
 * @param idle the nodes of the endpoints that do not serve
 */
record Slice(
    Optional<ServiceKey> service,
    boolean anyServing,
    NodeNames serving,
    NodeNames ready,
    NodeNames idle) {

  /** The two are nearly always the same, and there are thousands of slices. */
  Slice {
    ready = ready.equals(serving) ? serving : ready;
  }
}
