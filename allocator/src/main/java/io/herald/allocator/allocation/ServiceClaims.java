package io.herald.allocator.allocation;

import io.herald.model.api.AddressClaim;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.LastAddresses;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The claims of Services to addresses that they do not have, for one allocation pass. A Service
 * prefers these addresses to any other. A claim has one of three sources:
 *
 * <ol>
 *   <li>An operator's reservation on a pool. Nobody else gets such an address.
 *   <li>The {@link ClaimBook}, after a deletion or a change of the pools.
 *   <li>The Service's own annotation, as after a restore from a backup.
 * </ol>
 *
 * <p>The last two are soft. Others get such an address if they request it or if nothing else is
 * free, so these claims never make a Service wait.
 */
final class ServiceClaims {
  private final Map<IpAddress, ServiceKey> reservations = new HashMap<>();
  private final Map<ServiceKey, List<IpAddress>> reserved = new HashMap<>();
  private final Map<ServiceKey, AddressClaim> remembered;
  private final SubnetEdges edges;
  private final Map<IpAddress, Set<ServiceKey>> rememberedFor = new HashMap<>();

  ServiceClaims(
      List<AddressPool> pools, Map<ServiceKey, AddressClaim> remembered, SubnetEdges edges) {
    this.edges = edges;
    this.remembered = remembered;
    pools.forEach(
        pool ->
            pool.reservations()
                .forEach(
                    (address, service) -> reservations.put(address, ServiceKey.parse(service))));
    reservations.forEach(
        (address, service) ->
            reserved.computeIfAbsent(service, unused -> new ArrayList<>()).add(address));
  }

  /** Returns the addresses that a Service prefers, the best first. */
  List<IpAddress> preferred(Service service) {
    return Stream.concat(
            reserved.getOrDefault(service.key(), List.of()).stream().sorted(),
            former(service).stream())
        .distinct()
        .toList();
  }

  /**
   * Returns the addresses that a Service, or an earlier one of its name, had before. A subnet's
   * network or broadcast address is left out, so that a Service that is created again gets rid of
   * it.
   */
  List<IpAddress> former(Service service) {
    return Stream.concat(
            Stream.ofNullable(remembered.get(service.key()))
                .flatMap(claim -> claim.addresses().stream()),
            LastAddresses.of(service).stream())
        .filter(address -> !edges.isEdge(address))
        .distinct()
        .toList();
  }

  /** Returns the addresses that a change of the pools has just taken from a Service, if any. */
  Optional<List<IpAddress>> displaced(ServiceKey service) {
    return Optional.ofNullable(remembered.get(service))
        .filter(claim -> claim.kind() == AddressClaim.Kind.DISPLACED)
        .map(AddressClaim::addresses);
  }

  Stream<IpAddress> allRemembered() {
    return remembered.values().stream().flatMap(claim -> claim.addresses().stream());
  }

  /**
   * Returns a Service for which the address is remembered, unless it is remembered for this one
   * too.
   */
  Optional<ServiceKey> rememberedForAnother(IpAddress address, ServiceKey service) {
    if (rememberedFor.isEmpty()) {
      remembered.forEach(
          (key, claim) ->
              claim
                  .addresses()
                  .forEach(
                      each ->
                          rememberedFor.computeIfAbsent(each, unused -> new TreeSet<>()).add(key)));
    }
    Set<ServiceKey> all = rememberedFor.getOrDefault(address, Set.of());
    return all.contains(service) ? Optional.empty() : all.stream().findFirst();
  }

  SubnetEdges edges() {
    return edges;
  }

  Optional<ServiceKey> reservedFor(IpAddress address) {
    return Optional.ofNullable(reservations.get(address));
  }
}
