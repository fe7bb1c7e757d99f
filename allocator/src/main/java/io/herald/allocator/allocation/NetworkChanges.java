package io.herald.allocator.allocation;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * Moves Services to their new addresses when a pool's DHCP lease or IPv6 prefix changes, and
 * publishes events about such changes. Each allocation pass creates its own instance.
 */
final class NetworkChanges {
  private final PoolIndex pools;
  private final Ledger ledger;
  private final EventRecorder events;

  NetworkChanges(PoolIndex pools, Ledger ledger, EventRecorder events) {
    this.pools = pools;
    this.ledger = ledger;
    this.events = events;
  }

  /**
   * Returns the Service with each outdated address replaced by its successor: the new address of
   * the same DHCP lease, or the same suffix in the new IPv6 prefix. This happens before any other
   * allocation rule applies, so the Service keeps its suffix and its other addresses, and still
   * shares with the same Services.
   */
  Subject renumber(Subject subject) {
    if (!pools.followNetwork() || subject.priority() == Subject.Priority.IN_FLIGHT) {
      return subject;
    }
    Service service = subject.service();
    PoolNetwork network =
        network(
            Optional.ofNullable(ledger.holdings().get(subject.key()))
                .map(Holding::pool)
                .or(() -> Annotations.allocatedFrom(service)));
    List<IpAddress> next =
        subject.current().stream()
            .map(
                old -> pools.covering(old).isPresent() ? old : network.successorOf(old).orElse(old))
            .toList();
    // Mark a renumbered Service as CHANGED, so that its new address does not count as found in its
    // status. Such an address would be announced without a probe for other hosts that use it.
    return new Subject(
        service,
        subject.request().withPrefixes(pools, service),
        next,
        next.equals(subject.current()) ? subject.priority() : Subject.Priority.CHANGED);
  }

  /**
   * Publishes a warning if an address of the Service was replaced because its DHCP lease or IPv6
   * prefix changed, or if the renewal of one of its DHCP leases has failed.
   */
  void report(Service service, Holding holding) {
    PoolNetwork network = network(Optional.of(holding.pool()));
    if (!network.isUsed()) {
      return;
    }
    for (IpAddress old : service.ingress()) {
      network
          .successorOf(old)
          .filter(next -> holding.addresses().contains(next) && !holding.addresses().contains(old))
          .ifPresent(next -> reportRenumbering(service, old, next));
    }
    holding.addresses().stream()
        .flatMap(address -> network.state().leaseOf(address).stream())
        .filter(lease -> lease.attempt().failures() > 0)
        .forEach(lease -> reportFailure(service, lease));
  }

  private void reportRenumbering(Service service, IpAddress old, IpAddress next) {
    events.persistent(
        service,
        Event.Type.WARNING,
        "AddressRenumbered",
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
        "DHCPRenewalFailed",
        "the lease of %s with MAC %s was not renewed: %s; the address stays announced; check the DHCP server"
            .formatted(lease.address().orElseThrow(), lease.mac(), lease.attempt().problem()));
  }

  private PoolNetwork network(Optional<String> pool) {
    return pool.flatMap(pools::named).map(AddressPool::network).orElse(PoolNetwork.NONE);
  }
}
