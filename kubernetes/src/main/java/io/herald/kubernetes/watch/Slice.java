package io.herald.kubernetes.watch;

import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import java.util.Optional;

/**
 * The parts of an EndpointSlice that Herald uses.
 *
 * @param service empty if the slice belongs to no Service
 * @param serving the nodes of the serving endpoints
 * @param ready the nodes of the ready endpoints
 * @param notServing the nodes of the endpoints that are not serving
 */
record Slice(
    Optional<ServiceKey> service,
    boolean anyServing,
    NodeNames serving,
    NodeNames ready,
    NodeNames notServing,
    Optional<ReadyPods> readyPods) {

  /**
   * Uses one object for {@code ready} and {@code serving} if they are equal. That saves memory,
   * because there can be thousands of slices.
   */
  Slice {
    ready = ready.equals(serving) ? serving : ready;
  }
}
