package io.herald.kubernetes.watch;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Optional;

/**
 * The parts of an EndpointSlice that Herald uses.
 *
 * @param service empty if the slice belongs to no Service
 * @param serving the nodes of the serving endpoints
 * @param ready the nodes of the ready endpoints
 * @param notServing the nodes of the endpoints that are not serving
 * @param notTerminating the nodes of the endpoints that are not terminating
 * @param unreadyPods the addresses of the endpoints that are not ready
 * @param terminatingPods the addresses of the endpoints that are terminating
 * @param hasPodsWithoutPorts whether the slice lists ready pods that have none of the Service's
 *     target ports. They are left out of all other components
 */
record Slice(
    Optional<ServiceKey> service,
    boolean anyServing,
    NodeNames serving,
    NodeNames ready,
    NodeNames notServing,
    NodeNames notTerminating,
    Optional<ReadyPods> readyPods,
    List<IpAddress> unreadyPods,
    List<IpAddress> terminatingPods,
    boolean hasPodsWithoutPorts) {

  /**
   * Uses one object for the lists of nodes that are equal. That saves memory, because there can be
   * thousands of slices.
   */
  Slice {
    ready = ready.equals(serving) ? serving : ready;
    notTerminating = notTerminating.equals(ready) ? ready : notTerminating;
    unreadyPods = List.copyOf(unreadyPods);
    terminatingPods = List.copyOf(terminatingPods);
  }
}
