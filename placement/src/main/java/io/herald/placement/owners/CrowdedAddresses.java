package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.placement.incremental.MatchingServices;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Warns about Services that have several addresses of one IP family on the same node, where they
 * fail together. A Service asks for several addresses with the annotation {@code
 * herald.io/addresses}. Placement gives them different owners if it can, but does not move an
 * address later only to separate them.
 */
public final class CrowdedAddresses {
  private final MatchingServices asking =
      new MatchingServices(service -> Annotations.addresses(service).isPresent());

  /**
   * Returns a warning event for each Service, IP family and node where the node owns more than one
   * of the Service's addresses. {@code source} is the node that the events name as their source.
   */
  public List<Event> warnings(PlacementInput input, Plan plan, String source) {
    List<Event> warnings = new ArrayList<>();
    for (Service service : asking.in(input.snapshot())) {
      for (IpFamily family : IpFamily.values()) {
        byOwner(input.addressesByService().getOrDefault(service.key(), List.of()), family, plan)
            .forEach(
                (node, owned) -> {
                  if (owned.size() > 1) {
                    warnings.add(warning(service, node, owned, source));
                  }
                });
      }
    }
    return warnings;
  }

  private static Map<String, List<IpAddress>> byOwner(
      List<IpAddress> addresses, IpFamily family, Plan plan) {
    Map<String, List<IpAddress>> owned = new TreeMap<>();
    for (IpAddress address : addresses) {
      if (address.family() == family) {
        plan.assignment(address)
            .flatMap(Assignment::owner)
            .ifPresent(
                owner ->
                    owned.computeIfAbsent(owner.node(), unused -> new ArrayList<>()).add(address));
      }
    }
    return owned;
  }

  private static Event warning(Service service, String node, List<IpAddress> owned, String source) {
    String message =
        ("node \"%s\" announces %s, so these addresses fail together; to separate them once another"
                + " node can announce them, lower %s and raise it again")
            .formatted(node, owned, ServiceAnnotation.ADDRESSES.key());
    return new Event(
        service.ref(),
        Event.Type.WARNING,
        EventReason.ADDRESSES_ON_ONE_NODE,
        message,
        Event.SPEAKER,
        source);
  }
}
