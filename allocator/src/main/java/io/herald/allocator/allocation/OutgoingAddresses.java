package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps announcing an address that a Service is about to exchange for another, until the new status
 * has been written. The write can fail for a long time, and until then kube-proxy and DNS know only
 * the old address.
 */
public final class OutgoingAddresses {
  private OutgoingAddresses() {}

  /**
   * Adds the outgoing addresses to those that are announced. An address counts only if the plan
   * already lists it for the Service, and no further Service has received it.
   *
   * @param quarantined the addresses that other hosts use
   */
  public static Map<ServiceKey, List<IpAddress>> addTo(
      Map<ServiceKey, List<IpAddress>> announced,
      Map<ServiceKey, PendingWrite> writes,
      Plan plan,
      Set<IpAddress> quarantined) {
    Map<ServiceKey, List<IpAddress>> outgoing = new HashMap<>();
    writes.forEach(
        (service, write) -> {
          List<IpAddress> addresses =
              write.previousIngress().stream()
                  .filter(old -> !write.ingress().contains(old) && !quarantined.contains(old))
                  .filter(old -> lists(plan, old, service))
                  .toList();
          if (write.state() != PendingWrite.State.DONE
              && !write.ingress().isEmpty()
              && !addresses.isEmpty()) {
            outgoing.put(service, addresses);
          }
        });
    if (outgoing.isEmpty()) {
      return announced;
    }
    Set<IpAddress> reassigned = new HashSet<>();
    announced.forEach(
        (service, addresses) ->
            addresses.stream()
                .filter(address -> !lists(plan, address, service))
                .forEach(reassigned::add));
    return PersistentMap.copyOf(announced)
        .updated(
            outgoing.keySet(),
            service ->
                Stream.concat(
                        announced.getOrDefault(service, List.of()).stream(),
                        outgoing.getOrDefault(service, List.of()).stream()
                            .filter(old -> !reassigned.contains(old)))
                    .distinct()
                    .toList());
  }

  private static boolean lists(Plan plan, IpAddress address, ServiceKey service) {
    return plan.assignment(address)
        .filter(planned -> planned.services().contains(service))
        .isPresent();
  }
}
