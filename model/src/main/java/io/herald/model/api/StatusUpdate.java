package io.herald.model.api;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Service's new status.
 *
 * @param ingress {@code status.loadBalancer.ingress}; empty clears it
 * @param pool the annotation {@code metallb.io/ip-allocated-from-pool}; empty removes it
 * @param conditions Herald's conditions, by type; any other of its types is removed
 */
public record StatusUpdate(
    Service service,
    List<IpAddress> ingress,
    Optional<String> pool,
    Map<String, ServiceCondition> conditions) {

  public StatusUpdate {
    ingress = List.copyOf(ingress);
    conditions = Map.copyOf(conditions);
  }

  /** Creates an update that leaves the conditions unchanged. */
  public StatusUpdate(Service service, List<IpAddress> ingress, Optional<String> pool) {
    this(service, ingress, pool, service.conditions());
  }

  public StatusUpdate withConditions(Map<String, ServiceCondition> others) {
    return new StatusUpdate(service, ingress, pool, others);
  }
}
