package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.UsedPorts;
import java.util.List;
import java.util.OptionalLong;

/**
 * The addresses that are allocated to one Service, with the sharing key and the ports that the
 * Service uses on them.
 *
 * @param uid the Service's UID, since a new Service of the same name inherits nothing
 * @param addresses the addresses, in the order of the Service's status
 * @param returning whether the Service came with a record of previous addresses and an empty
 *     status, as after a restore. It is remembered because a probe can show that such an address is
 *     taken after the status has been written
 * @param deferredAt present while an edit has made the Service conflict with others that share its
 *     addresses, and {@link SharingGrace} tolerates that. It is the time of the latest edit of any
 *     of those Services. The other components then describe the Service before its edit
 */
public record AllocatedAddresses(
    String uid,
    List<IpAddress> addresses,
    String pool,
    SharingKey sharing,
    UsedPorts ports,
    boolean returning,
    OptionalLong deferredAt) {

  public AllocatedAddresses {
    addresses = List.copyOf(addresses);
  }

  static AllocatedAddresses of(
      Service service, List<IpAddress> addresses, String pool, boolean returning) {
    return new AllocatedAddresses(
        service.uid(),
        addresses,
        pool,
        SharingKey.of(service),
        service.usedPorts(),
        returning,
        OptionalLong.empty());
  }

  AllocatedAddresses withAddresses(List<IpAddress> newAddresses) {
    return new AllocatedAddresses(uid, newAddresses, pool, sharing, ports, returning, deferredAt);
  }

  AllocatedAddresses deferred(long nanos) {
    return new AllocatedAddresses(
        uid, addresses, pool, sharing, ports, returning, OptionalLong.of(nanos));
  }

  /**
   * Returns whether {@code wanted} has the same sharing key as this and no further ports, so that
   * it cannot cause a new conflict at a shared address.
   */
  boolean covers(AllocatedAddresses wanted) {
    return sharing.equals(wanted.sharing) && ports.covers(wanted.ports);
  }
}
