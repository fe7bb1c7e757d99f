package io.herald.allocator.allocation;

import io.herald.model.api.Event;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one allocation pass over all Services.
 *
 * @param state the state to pass to the next allocation pass
 * @param addressesByService the addresses of each Service, whether its status shows them yet or not
 * @param adoptedAddresses the addresses that this pass found in a Service's status, and that this
 *     allocator had not allocated
 * @param unassigned for each of Herald's Services that has no address, the reason
 * @param foreignAddresses other controllers' addresses and {@code externalIPs} that Herald
 *     announces
 * @param foreignRefused for each Service, why Herald refuses to announce some of those addresses
 * @param waitingForLeases the Services that need a DHCP lease, by the name of the pool
 * @param awaitedAddresses the addresses that other hosts use and that Services wait for
 * @param warnings the requests that were only partly met, and why Services lost addresses
 */
public record AllocationResult(
    AllocationState state,
    List<StatusUpdate> writes,
    List<Event> events,
    Map<ServiceKey, List<IpAddress>> addressesByService,
    Set<IpAddress> adoptedAddresses,
    Map<ServiceKey, Unassigned> unassigned,
    Map<ServiceKey, List<IpAddress>> foreignAddresses,
    Map<ServiceKey, String> foreignRefused,
    Map<String, Set<ServiceKey>> waitingForLeases,
    Set<IpAddress> awaitedAddresses,
    AllocationWarnings warnings) {

  public AllocationResult {
    addressesByService = PersistentMap.copyOf(addressesByService);
  }

  /**
   * Returns this result of a small pass together with the addresses of all Services that it has
   * left out.
   *
   * @param decided the Services of the small pass
   */
  AllocationResult completedBy(AllocationResult earlier, Set<ServiceKey> decided) {
    return new AllocationResult(
        new AllocationState(
            PersistentMap.copyOf(earlier.state.allocations())
                .updated(decided, state.allocations()::get),
            state.pendingWrites(),
            state.publishedEvents(),
            state.foreignAddresses()),
        writes,
        events,
        PersistentMap.copyOf(earlier.addressesByService).updated(decided, addressesByService::get),
        adoptedAddresses,
        unassigned,
        foreignAddresses,
        foreignRefused,
        waitingForLeases,
        awaitedAddresses,
        warnings);
  }

  /**
   * Returns what {@link AllocationState#addressesInStatus} does, without visiting every Service.
   */
  public Map<ServiceKey, List<IpAddress>> addressesInStatus(ClusterSnapshot snapshot) {
    return state.inStatus(addressesByService, snapshot);
  }

  /**
   * Returns each Service's addresses to announce: those that Herald has allocated, and those from
   * other controllers or {@code externalIPs}.
   */
  public Map<ServiceKey, List<IpAddress>> announced() {
    return withForeign(addressesByService);
  }

  /**
   * Returns the given addresses of each Service, together with the addresses from other controllers
   * or {@code externalIPs} that Herald announces.
   */
  public Map<ServiceKey, List<IpAddress>> withForeign(
      Map<ServiceKey, List<IpAddress>> ownAddresses) {
    return PersistentMap.copyOf(ownAddresses)
        .updated(
            foreignAddresses.keySet(),
            service ->
                Stream.of(ownAddresses, foreignAddresses)
                    .flatMap(all -> all.getOrDefault(service, List.of()).stream())
                    .distinct()
                    .toList());
  }

  /**
   * Returns the addresses of the Services that this allocation pass's status writes affect: those
   * that get a write with an address, and those that share an address with one of them.
   */
  public Map<ServiceKey, List<IpAddress>> heldBeingWritten() {
    Set<IpAddress> addresses =
        writes.stream().flatMap(update -> update.ingress().stream()).collect(Collectors.toSet());
    Map<ServiceKey, List<IpAddress>> written = new HashMap<>();
    addressesByService.forEach(
        (service, all) -> {
          if (!Collections.disjoint(addresses, all)) {
            written.put(service, all);
          }
        });
    return written;
  }
}
