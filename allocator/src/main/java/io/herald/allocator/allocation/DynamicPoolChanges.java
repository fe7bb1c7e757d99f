package io.herald.allocator.allocation;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * Moves Services to their new addresses when a pool's DHCP lease or IPv6 prefix changes, and
 * publishes events about such changes. Each allocation pass creates its own instance.
 */
final class DynamicPoolChanges {
  private final PoolIndex pools;
  private final AllocationState previous;
  private final EventRecorder events;

  DynamicPoolChanges(PoolIndex pools, AllocationState previous, EventRecorder events) {
    this.pools = pools;
    this.previous = previous;
    this.events = events;
  }

  /**
   * Returns the Service with each outdated address replaced by its successor: the new address of
   * the same DHCP lease, or the same suffix in the new IPv6 prefix. This happens before any other
   * allocation rule applies, so the Service keeps its suffix and its other addresses, and still
   * shares with the same Services.
   */
  ManagedService renumber(ManagedService managed) {
    if (!pools.hasDynamicPools() || managed.priority() == ManagedService.Priority.IN_FLIGHT) {
      return managed;
    }
    Service service = managed.service();
    PoolNetwork network =
        network(
            Optional.ofNullable(previous.allocations().get(managed.key()))
                .map(AllocatedAddresses::pool)
                .or(() -> Annotations.allocatedFrom(service)));
    List<IpAddress> next =
        managed.current().stream()
            .map(
                old -> pools.covering(old).isPresent() ? old : network.successorOf(old).orElse(old))
            .toList();
    // Give the priority CHANGED to a Service whose address was replaced after a change of its DHCP
    // lease or IPv6 prefix. The new address could otherwise count as already in use by the Service,
    // and be announced without first probing whether another host has it.
    return new ManagedService(
        service,
        managed.request().withPrefixes(pools, service),
        next,
        next.equals(managed.current()) ? managed.priority() : ManagedService.Priority.CHANGED);
  }

  /**
   * Publishes a warning if an address of the Service was replaced because its DHCP lease or IPv6
   * prefix changed, or if the renewal of one of its DHCP leases has failed. Returns whether an
   * address was replaced.
   */
  boolean report(Service service, AllocatedAddresses allocated) {
    PoolNetwork network = network(Optional.of(allocated.pool()));
    if (!network.isUsed()) {
      return false;
    }
    boolean replaced = false;
    for (IpAddress old : service.ingress()) {
      Optional<IpAddress> successor =
          network
              .successorOf(old)
              .filter(
                  next ->
                      allocated.addresses().contains(next) && !allocated.addresses().contains(old));
      successor.ifPresent(next -> reportRenumbering(service, old, next));
      replaced |= successor.isPresent();
    }
    allocated.addresses().stream()
        .flatMap(address -> network.state().leaseOf(address).stream())
        .filter(lease -> lease.attempt().failures() > 0)
        .forEach(lease -> reportFailure(service, lease));
    return replaced;
  }

  /** Returns whether a Service's addresses are from a pool that follows DHCP or an IPv6 prefix. */
  boolean concern(Service service) {
    return network(Annotations.allocatedFrom(service)).isUsed();
  }

  private void reportRenumbering(Service service, IpAddress old, IpAddress next) {
    events.persistent(
        service,
        Event.Type.WARNING,
        EventReason.ADDRESS_RENUMBERED,
        "%s replaces %s, because %s; update the DNS records and firewall rules that name it"
            .formatted(
                next,
                old,
                old.isIpv4()
                    ? "the DHCP server no longer grants that address"
                    : "the IPv6 prefix has changed"));
  }

  private void reportFailure(Service service, DhcpLease lease) {
    events.persistent(
        service,
        Event.Type.WARNING,
        EventReason.DHCP_RENEWAL_FAILED,
        "the lease of %s with MAC %s was not renewed: %s; the address stays announced; check the DHCP server"
            .formatted(lease.address().orElseThrow(), lease.mac(), lease.attempt().problem()));
  }

  private PoolNetwork network(Optional<String> pool) {
    return pool.flatMap(pools::named).map(AddressPool::network).orElse(PoolNetwork.NONE);
  }
}
