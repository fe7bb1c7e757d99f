package io.herald.model.api;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.LastAddresses;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The status that the allocator has decided to write to a Service.
 *
 * @param service the version of the Service on which the decision is based
 * @param ingress the addresses for {@code status.loadBalancer.ingress}. An empty list clears that
 *     field
 * @param pool the value of the annotation {@code metallb.io/ip-allocated-from-pool}. If it is
 *     empty, the annotation is removed
 * @param conditions Herald's conditions, by type. Those of Herald's conditions that are not listed
 *     are removed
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

  /**
   * Returns the new value for the annotation that records the Service's addresses ({@code
   * LastAddresses}), so that it can get them back later. The result is empty if the annotation
   * should stay as it is. If this update removes the addresses, the value has the removed ones.
   */
  public Optional<String> lastAddresses() {
    return Optional.of(ingress.isEmpty() ? service.ingress() : ingress)
        .filter(
            addresses ->
                !addresses.isEmpty()
                    && service.loadBalancer()
                    && !addresses.equals(LastAddresses.of(service)))
        .filter(
            addresses ->
                pool.isPresent() || ServiceAnnotation.ALLOCATED_FROM.of(service).isPresent())
        .map(addresses -> LastAddresses.text(service.key(), addresses));
  }
}
