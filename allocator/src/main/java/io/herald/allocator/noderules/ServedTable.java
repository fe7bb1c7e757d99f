package io.herald.allocator.noderules;

import io.herald.allocator.placement.AddressHolders;
import io.herald.allocator.spread.SpreadInput;
import io.herald.model.net.Cidr;
import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.Ports;
import io.herald.model.table.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists the announced addresses with their pods and source ranges. Made for one pass. */
public final class ServedTable {
  /** The most pods and source ranges in one part of the table, so that it fits into a message. */
  public static final int MAX_PER_PART = 3000;

  /** The most pods of one Service, counted once for each port. */
  public static final int MAX_PER_SERVICE = 1000;

  private final ClusterSnapshot snapshot;
  private final SortedMap<IpAddress, Set<ServiceKey>> users = new TreeMap<>();
  private final Map<Long, String> nodeNames = new HashMap<>();
  private final AddressHolders holders;
  private final Set<IpAddress> virtual;

  private ServedTable(SpreadInput input, Set<IpAddress> virtual) {
    this.virtual = virtual;
    snapshot = input.snapshot();
    holders = new AddressHolders(snapshot.nodes(), input.speakers().values());
    snapshot.nodes().keySet().forEach(node -> nodeNames.put(Hashes.name(node), node));
    input
        .plan()
        .assignments()
        .forEach((address, planned) -> users.put(address, new TreeSet<>(planned.services())));
    input
        .routed()
        .forEach(
            routed ->
                users
                    .computeIfAbsent(routed.address(), unused -> new TreeSet<>())
                    .add(routed.service()));
  }

  /** The table, in which the {@code virtual} addresses get a virtual MAC address. */
  public static List<ServedAddress> of(SpreadInput input, Set<IpAddress> virtual) {
    return new ServedTable(input, virtual).entries();
  }

  /** If a part is full, its largest entries lose their pods and source ranges. */
  private List<ServedAddress> entries() {
    Map<IpAddress, Integer> sizes = new HashMap<>();
    users
        .keySet()
        .forEach(
            address ->
                sizes.put(
                    address,
                    services(address).stream()
                        .mapToInt(service -> size(service, address.family()))
                        .sum()));
    int[] used = new int[Table.PARTS];
    SortedMap<IpAddress, ServedAddress> entries = new TreeMap<>();
    for (IpAddress address :
        users.keySet().stream().sorted(Comparator.comparing(sizes::get)).toList()) {
      int part = Table.partOf(address);
      used[part] += sizes.get(address);
      List<Service> services = used[part] <= MAX_PER_PART ? services(address) : List.of();
      entries.put(
          address,
          new ServedAddress(
              address,
              virtual.contains(address),
              pingSources(address, services),
              ports(services, address.family()),
              snapshot.configuration().flatMap(configuration -> configuration.gatewayOf(address))));
    }
    return List.copyOf(entries.values());
  }

  private List<Service> services(IpAddress address) {
    return users.get(address).stream()
        .map(snapshot.services()::get)
        .filter(service -> service != null && service.ingress().contains(address))
        .toList();
  }

  private int size(Service service, IpFamily family) {
    return service.exposure().sourceRanges().size() + podPorts(service, slices(service, family));
  }

  private static int podPorts(Service service, List<ReadyPods> slices) {
    return service.exposure().ports().size() * slices.stream().mapToInt(ReadyPods::size).sum();
  }

  /** Under policy Local, a node uses only its own pods. */
  private List<ReadyPods> slices(Service service, IpFamily family) {
    List<ReadyPods> slices =
        snapshot.endpointsOf(service.key()).readyPods().stream()
            .filter(slice -> slice.family() == family)
            .toList();
    return service.localTrafficOnly() || podPorts(service, slices) > MAX_PER_SERVICE
        ? List.of()
        : slices;
  }

  /**
   * A client that may use one of the address's Services may ping it. A node's own address is left
   * alone.
   */
  private List<Cidr> pingSources(IpAddress address, List<Service> services) {
    if (!holders.of(address).isEmpty()) {
      return List.of();
    }
    List<Cidr> disjoint = new ArrayList<>();
    services.stream()
        .map(Service::exposure)
        .flatMap(
            exposure ->
                exposure.restricted()
                    ? exposure.sourceRanges().stream()
                    : Stream.of(Link.EVERYWHERE.get(address.family())))
        .filter(range -> range.address().family() == address.family())
        .sorted(Comparator.comparing(Cidr::address).thenComparingInt(Cidr::prefixLength))
        .forEachOrdered(
            range -> {
              if (disjoint.isEmpty()
                  || !disjoint.get(disjoint.size() - 1).contains(range.address())) {
                disjoint.add(range);
              }
            });
    return List.copyOf(disjoint);
  }

  private List<ServedAddress.Port> ports(List<Service> services, IpFamily family) {
    SortedMap<String, ServedAddress.Port> ports = new TreeMap<>();
    for (Service service : services) {
      List<ReadyPods> slices = slices(service, family);
      boolean selective =
          excludesClients(service.exposure(), family)
              || service.clientAffinity()
              || slices.stream().anyMatch(ReadyPods::hinted);
      service
          .exposure()
          .ports()
          .forEach(
              (name, port) -> {
                List<ServedAddress.Pod> pods =
                    slices.stream()
                        .flatMap(slice -> pods(slice, name))
                        .distinct()
                        .sorted(Comparator.comparing(ServedAddress.Pod::address))
                        .toList();
                if (!pods.isEmpty() && Ports.isTcpOrUdp(port)) {
                  ports.putIfAbsent(
                      port.toString(),
                      new ServedAddress.Port(port, selective, service.clientAffinity(), pods));
                }
              });
    }
    return List.copyOf(ports.values());
  }

  private static boolean excludesClients(Exposure exposure, IpFamily family) {
    return exposure.restricted() && !exposure.sourceRanges().contains(Link.EVERYWHERE.get(family));
  }

  private Stream<ServedAddress.Pod> pods(ReadyPods slice, long portName) {
    return slice.port(portName).stream()
        .flatMap(
            port ->
                slice
                    .pods()
                    .map(
                        pod ->
                            new ServedAddress.Pod(
                                pod.address(), port, nodeNames.getOrDefault(pod.node(), ""))));
  }
}
