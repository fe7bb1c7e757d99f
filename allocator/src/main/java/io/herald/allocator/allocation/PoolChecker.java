package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains whether each pool could serve a Service, by the rules of {@link AddressChooser}. */
final class PoolChecker {

  private final PoolIndex pools;
  private final AddressTable table;
  private final Service service;
  private final Request request;
  private final AddressChooser chooser;

  PoolChecker(
      List<AddressPool> pools,
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      Map<IpAddress, Occupant> quarantined,
      Service service) {
    this.pools = new PoolIndex(pools, snapshot.namespaceLabels());
    this.service = service;
    request = Request.of(service).withPrefixes(this.pools, service);
    table =
        new AddressTable(
            quarantined,
            Map.of(),
            new ServiceClaims(pools, Map.of(), new SubnetEdges(snapshot.nodes().values())));
    held.forEach(
        (key, addresses) -> {
          Service holder = snapshot.services().get(key);
          if (holder != null && !key.equals(service.key())) {
            SharingKey sharing = SharingKey.of(holder);
            addresses.forEach(address -> table.reserve(address, key, sharing, holder.usedPorts()));
          }
        });
    chooser = new AddressChooser(this.pools, snapshot, table, Map.of(), Optional.empty());
  }

  List<PoolVerdict> verdicts() {
    return pools.all().stream().map(pool -> new PoolVerdict(pool.name(), objection(pool))).toList();
  }

  private Optional<String> objection(AddressPool pool) {
    Optional<IpStack> stack = IpStack.of(service.clusterIps());
    if (request.pool().filter(name -> !name.equals(pool.name())).isPresent()) {
      return Optional.of("the Service asks for pool " + MetalLbFormat.quoted(request.pool().get()));
    }
    Optional<IpAddress> outside =
        request.addresses().stream().filter(address -> !pool.contains(address)).findFirst();
    if (outside.isPresent()) {
      return Optional.of("it does not hold " + outside.get() + ", which the Service asks for");
    }
    if (!pools.allows(pool, service)) {
      return Optional.of("its serviceAllocation does not allow this Service");
    }
    if (!pool.autoAssign()
        && !pool.reservations().containsValue(service.key().toString())
        && request.pool().isEmpty()
        && request.addresses().isEmpty()) {
      return Optional.of("it has autoAssign: false, and the Service does not ask for it");
    }
    if (!request.addresses().isEmpty()) {
      return taken();
    }
    List<IpStack> wanted =
        stack
            .map(acceptable -> AddressChooser.acceptableStacks(service, acceptable))
            .orElse(List.of());
    if (wanted.stream().noneMatch(acceptable -> AddressChooser.hasFamilies(pool, acceptable))) {
      return Optional.of("it has no addresses of the Service's family");
    }
    return wanted.stream()
            .anyMatch(
                acceptable ->
                    chooser.find(service, pool, acceptable).isPresent()
                        || chooser.await(service, pool, acceptable).isPresent())
        ? Optional.empty()
        : Optional.of("all of its addresses that the Service could have are in use");
  }

  private Optional<String> taken() {
    SharingKey key = SharingKey.of(service);
    return request.addresses().stream()
        .flatMap(
            address ->
                Stream.concat(
                    Stream.concat(
                        table.describeOccupant(address).stream(),
                        chooser
                            .refusalIfReserved(service, address)
                            .map(Choice.None::error)
                            .stream()),
                    table
                        .conflict(address, service.key(), key, service.usedPorts())
                        .or(() -> table.unknownPorts(address, service.usedPorts()))
                        .stream()
                        .map(none -> none.error() + "; " + none.detail())))
        .findFirst();
  }
}
