package io.herald.allocator.allocation;

import io.herald.model.api.Event;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one pass.
 *
 * @param ledger the ledger for the next pass
 * @param events the events to publish now
 * @param addressesByService the addresses of each Service, whether its status shows them yet or not
 * @param adoptedAddresses the held addresses that were in a status before this allocator knew them
 * @param unassigned the reason for each managed Service that has no address
 * @param foreignAddresses other controllers' addresses and {@code externalIPs} that Herald
 *     announces
 * @param foreignRefused the reasons why other foreign addresses are not announced
 * @param waitingForLeases the Services that need a DHCP lease, by pool
 * @param awaitedAddresses the addresses of other hosts that Services wait for
 */
public record AllocationResult(
    Ledger ledger,
    List<StatusUpdate> writes,
    List<Event> events,
    Map<ServiceKey, List<IpAddress>> addressesByService,
    Set<IpAddress> adoptedAddresses,
    Map<ServiceKey, Unassigned> unassigned,
    Map<ServiceKey, List<IpAddress>> foreignAddresses,
    Map<ServiceKey, String> foreignRefused,
    Map<String, Set<ServiceKey>> waitingForLeases,
    Set<IpAddress> awaitedAddresses,
    Remarks remarks) {

  /** Returns the addresses to announce: the held and the foreign ones. */
  public Map<ServiceKey, List<IpAddress>> announced() {
    return withForeign(addressesByService);
  }

  /** Returns the given addresses together with the foreign ones. */
  public Map<ServiceKey, List<IpAddress>> withForeign(Map<ServiceKey, List<IpAddress>> some) {
    if (foreignAddresses.isEmpty()) {
      return some;
    }
    Map<ServiceKey, List<IpAddress>> all = new HashMap<>(some);
    foreignAddresses.forEach(
        (service, addresses) ->
            all.merge(
                service,
                addresses,
                (own, others) -> Stream.concat(own.stream(), others.stream()).distinct().toList()));
    return all;
  }

  /** The held addresses that are being written, with all Services that share them. */
  public Map<ServiceKey, List<IpAddress>> heldBeingWritten() {
    Set<IpAddress> addresses =
        writes.stream().flatMap(update -> update.ingress().stream()).collect(Collectors.toSet());
    Map<ServiceKey, List<IpAddress>> written = new HashMap<>();
    addressesByService.forEach(
        (service, all) -> {
          if (all.stream().anyMatch(addresses::contains)) {
            written.put(service, all);
          }
        });
    return written;
  }
}
