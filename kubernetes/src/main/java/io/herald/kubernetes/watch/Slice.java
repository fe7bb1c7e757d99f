package io.herald.kubernetes.watch;

import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import java.util.Optional;

/**
 * The relevant content of an EndpointSlice.
 *
 * @param service empty if the slice belongs to no Service
 * @param serving the nodes of the serving endpoints
 * @param ready the nodes of the ready endpoints
 */
record Slice(
    Optional<ServiceKey> service,
    boolean anyServing,
    NodeNames serving,
    NodeNames ready,
    NodeNames notServing,
    Optional<ReadyPods> readyPods) {

  /** Shares equal values to save memory, because there are thousands of slices. */
  Slice {
    ready = ready.equals(serving) ? serving : ready;
  }
}
