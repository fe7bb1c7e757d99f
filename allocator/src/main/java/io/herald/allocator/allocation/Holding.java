package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The addresses of one Service and how it uses them.
 *
 * @param uid the Service's uid, since a new Service of the same name inherits nothing
 * @param addresses in the order of the status
 * @param pool the pool that they come from
 * @param ports the ports in use on them
 * @param deferredAt set while {@link SharingGrace} defers a conflict of the Service: the time of
 *     the last edit at its addresses. The other fields then describe the Service before its edit
 */
public record Holding(
    String uid,
    List<IpAddress> addresses,
    String pool,
    SharingKey sharing,
    Set<ServicePort> ports,
    OptionalLong deferredAt) {

  public Holding {
    addresses = List.copyOf(addresses);
    ports = Set.copyOf(ports);
  }

  static Holding of(Service service, List<IpAddress> addresses, String pool) {
    return new Holding(
        service.uid(),
        addresses,
        pool,
        SharingKey.of(service),
        Set.copyOf(service.ports()),
        OptionalLong.empty());
  }

  Holding with(List<IpAddress> some) {
    return new Holding(uid, some, pool, sharing, ports, deferredAt);
  }

  Holding deferred(long nanos) {
    return new Holding(uid, addresses, pool, sharing, ports, OptionalLong.of(nanos));
  }

  /** Whether the Service still wants the same sharing and no further ports. */
  boolean covers(Holding wanted) {
    return sharing.equals(wanted.sharing) && ports.containsAll(wanted.ports);
  }
}
