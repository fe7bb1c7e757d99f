package io.herald.placement.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.Ports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An address for which at least one Service requests spreading with {@code herald.io/spread}.
 *
 * @param services all Services that use the address
 * @param announcers the nodes that announce the address, each with the interfaces that it uses
 * @param bgpAnnouncers the nodes that announce the address over BGP
 */
record SpreadRequest(
    IpAddress address,
    List<Service> services,
    SortedMap<String, LinkSelection> announcers,
    Set<String> bgpAnnouncers) {
  /** Returns a request for each address that a Service wants spread, sorted by address. */
  static List<SpreadRequest> findAll(SpreadInput input) {
    Map<IpAddress, Set<ServiceKey>> users = new HashMap<>();
    Map<IpAddress, SortedMap<String, LinkSelection>> announcers = new TreeMap<>();
    for (Service service : input.snapshot().services().values()) {
      if (Annotations.wantsSpreading(service)) {
        Stream.concat(service.ingress().stream(), service.externalIps().stream())
            .forEach(address -> announcers.put(address, new TreeMap<>()));
      }
    }
    for (RoutedAddress routed : input.routed()) {
      SortedMap<String, LinkSelection> nodes = announcers.get(routed.address());
      if (nodes != null) {
        users.computeIfAbsent(routed.address(), unused -> new TreeSet<>()).add(routed.service());
        routed
            .offers()
            .forEach(offer -> offer.nodes().forEach(node -> nodes.put(node, LinkSelection.ALL)));
      }
    }
    List<SpreadRequest> requests = new ArrayList<>();
    announcers.forEach(
        (address, nodes) -> {
          Set<String> bgpAnnouncers = Set.copyOf(nodes.keySet());
          Set<ServiceKey> keys = users.getOrDefault(address, new TreeSet<>());
          input
              .plan()
              .assignment(address)
              .ifPresent(
                  planned -> {
                    keys.addAll(planned.services());
                    planned
                        .owner()
                        .ifPresent(owner -> nodes.putIfAbsent(owner.node(), owner.links()));
                  });
          requests.add(
              new SpreadRequest(
                  address,
                  keys.stream()
                      .map(input.snapshot().services()::get)
                      .filter(Objects::nonNull)
                      .toList(),
                  nodes,
                  bgpAnnouncers));
        });
    return requests;
  }

  /**
   * Returns whether the Service has the annotation {@code herald.io/spread} with a value that is
   * neither "true" nor "false".
   */
  static boolean isInvalid(Service service) {
    return !Annotations.wantsSpreading(service) && !"false".equalsIgnoreCase(value(service));
  }

  static String value(Service service) {
    return service.annotations().getOrDefault(ServiceAnnotation.SPREAD.key(), "false").strip();
  }

  SortedSet<ServiceKey> keys() {
    return services.stream().map(Service::key).collect(Collectors.toCollection(TreeSet::new));
  }

  Ports ports() {
    Ports known = Ports.of(services.stream().flatMap(service -> service.ports().stream()).toList());
    return services.stream().anyMatch(service -> service.omissions().ports())
        ? new Ports(known.listed(), false)
        : known;
  }

  /** Returns whether any Service of the address has {@code externalTrafficPolicy: Local}. */
  boolean isLocal() {
    return services.stream().anyMatch(Service::localTrafficOnly);
  }

  /**
   * Returns a TCP port of the address on which a ready pod may answer a probe, or 0 if there is
   * none.
   */
  int probePort(ClusterSnapshot snapshot) {
    return services.stream()
        .filter(service -> !snapshot.endpointsOf(service.key()).readyNodes().isEmpty())
        .mapToInt(Service::probePort)
        .max()
        .orElse(0);
  }

  /**
   * Returns the node's relative share of new connections. With {@code externalTrafficPolicy:
   * Local}, that is the number of ready pods on the node, or the lowest such number if several
   * Services share the address. Otherwise it is 1.
   */
  int weight(String node, ClusterSnapshot snapshot) {
    return local(snapshot).mapToInt(endpoints -> endpoints.readyOn(node)).min().orElse(1);
  }

  boolean mayHaveConnections(String node, ClusterSnapshot snapshot) {
    return services.stream()
        .anyMatch(
            service ->
                !service.localTrafficOnly() || snapshot.endpointsOf(service.key()).anyOn(node));
  }

  private Stream<Endpoints> local(ClusterSnapshot snapshot) {
    return services.stream()
        .filter(Service::localTrafficOnly)
        .map(service -> snapshot.endpointsOf(service.key()));
  }
}
