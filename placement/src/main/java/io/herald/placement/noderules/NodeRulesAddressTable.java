package io.herald.placement.noderules;

import io.herald.model.net.Cidr;
import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.PodNodes;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.model.table.Table;
import io.herald.placement.owners.AddressHolders;
import io.herald.placement.spread.SpreadInput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the table of addresses and pods from which the speakers derive their nftables rules. The
 * table lists each announced address with its ports, pods, source ranges and gateway, and is
 * replicated to all speakers beside the plan. The rules use it to send no traffic to the pods of
 * dead nodes, answer ping, use virtual MAC addresses, and send replies through a gateway. {@link
 * IncrementalAddressTable} keeps it up to date.
 */
public final class NodeRulesAddressTable {
  /**
   * The size limit for each of the parts in which the table of announced addresses is replicated,
   * so that a part fits into one Akka message. Each source range counts as one, and so does each
   * combination of a ready pod and a port, each address in {@link OtherPods}, and each node with
   * pods.
   */
  public static final int MAX_PER_PART = 3000;

  /**
   * The most combinations of a pod and a port that the table of announced addresses lists for one
   * Service. A larger Service is listed without pods, so Herald's nftables rules cannot steer its
   * traffic away from pods on dead nodes.
   */
  public static final int MAX_PER_SERVICE = 1000;

  /** The number of sampled ports that count as one toward {@link #MAX_PER_PART}. */
  private static final int PORTS_PER_UNIT = 8;

  private final ClusterSnapshot snapshot;
  private final SortedMap<IpAddress, Set<ServiceKey>> users = new TreeMap<>();

  /**
   * All Services that have each address. The plan omits a Service without a ready pod if it shares
   * its address with another, but that Service's pods can still have connections.
   */
  private final Map<IpAddress, List<Service>> holdingServices = new HashMap<>();

  private final Plan plan;
  private final Map<Long, String> nodeNames = new HashMap<>();
  private final AddressHolders holders;
  private final Set<IpAddress> virtual;

  /** The space that each address asks for in its part of the table, whether it gets it or not. */
  private final Map<IpAddress, Integer> demands = new HashMap<>();

  /**
   * Prepares the entries of some addresses. They are right if each part of the table is either
   * complete, or has space for all its addresses.
   *
   * @param holding returns the Services whose status has an address
   */
  NodeRulesAddressTable(
      SpreadInput input,
      Set<IpAddress> virtual,
      Set<IpAddress> addresses,
      Function<IpAddress, List<ServiceKey>> holding) {
    this.virtual = virtual;
    snapshot = input.snapshot();
    plan = input.plan();
    holders = new AddressHolders(snapshot.nodes(), input.speakers().values());
    snapshot.nodes().keySet().forEach(node -> nodeNames.put(Hashes.name(node), node));
    addresses.forEach(
        address ->
            plan.assignment(address)
                .ifPresent(planned -> users.put(address, new TreeSet<>(planned.services()))));
    for (RoutedAddress routed : input.routed()) {
      if (addresses.contains(routed.address())) {
        users.computeIfAbsent(routed.address(), unused -> new TreeSet<>()).add(routed.service());
      }
    }
    users
        .keySet()
        .forEach(
            address ->
                holdingServices.put(
                    address,
                    holding.apply(address).stream()
                        .sorted()
                        .map(snapshot.services()::get)
                        .toList()));
  }

  /** Returns the space that each address has asked for in {@link #entries}. */
  Map<IpAddress, Integer> demands() {
    return demands;
  }

  /**
   * Returns the pods of an address that its ports do not list, or empty if there are more than
   * {@link #MAX_PER_SERVICE}.
   */
  private Optional<OtherPods> otherPods(IpAddress address, List<NodeRulesAddress.Port> ports) {
    Set<IpAddress> inPorts = new HashSet<>();
    ports.forEach(port -> port.pods().forEach(pod -> inPorts.add(pod.address())));
    List<Endpoints> endpoints =
        holdingServices.getOrDefault(address, List.of()).stream()
            .map(service -> snapshot.endpointsOf(service.key()))
            .toList();
    Predicate<IpAddress> isOther =
        pod -> pod.family() == address.family() && !inPorts.contains(pod);
    Set<IpAddress> ready =
        pods(
            endpoints,
            of -> of.readyPods().stream().flatMap(ReadyPods::pods).map(ReadyPods.Pod::address),
            isOther);
    Set<IpAddress> unready =
        pods(
            endpoints,
            of -> of.unreadyPods().stream(),
            isOther.and(Predicate.not(ready::contains)));
    return ready.size() + unready.size() > MAX_PER_SERVICE
        ? Optional.empty()
        : Optional.of(
            new OtherPods(
                ready, unready, pods(endpoints, of -> of.terminatingPods().stream(), isOther)));
  }

  /**
   * Returns the matching pods of some Services, but at most one more than {@link #MAX_PER_SERVICE}.
   */
  private static Set<IpAddress> pods(
      List<Endpoints> endpoints,
      Function<Endpoints, Stream<IpAddress>> pods,
      Predicate<IpAddress> wanted) {
    return endpoints.stream()
        .flatMap(pods)
        .filter(wanted)
        .distinct()
        .limit(MAX_PER_SERVICE + 1)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the table entry of each announced address. The table is replicated in parts, and if a
   * part would exceed {@link #MAX_PER_PART}, its largest entries get no pods and no source ranges.
   * For those addresses, the nodes neither avoid pods on dead nodes nor answer ping. The other
   * pods, and then the sampled ports and the nodes with pods, get only the space that is left, so
   * that they never displace those features.
   */
  List<NodeRulesAddress> entries() {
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
    List<IpAddress> smallestFirst =
        users.keySet().stream().sorted(Comparator.comparing(sizes::get)).toList();
    int[] used = new int[Table.PARTS];
    Set<IpAddress> fitting = new HashSet<>();
    for (IpAddress address : smallestFirst) {
      if (reserve(used, address, sizes.get(address))) {
        fitting.add(address);
      }
    }
    SortedMap<IpAddress, NodeRulesAddress> entries = new TreeMap<>();
    for (IpAddress address : smallestFirst) {
      boolean fits = fitting.contains(address);
      List<Service> services = fits ? services(address) : List.of();
      List<NodeRulesAddress.Port> ports = ports(services, address.family());
      Optional<OtherPods> others = fits ? otherPods(address, ports) : Optional.empty();
      entries.put(
          address,
          new NodeRulesAddress(
              address,
              virtual.contains(address),
              pingSources(address, services),
              ports,
              snapshot.configuration().flatMap(configuration -> configuration.gatewayOf(address)),
              others.filter(pods -> reserve(used, address, pods.size())),
              holdingServices.getOrDefault(address, List.of()).stream()
                  .allMatch(service -> service.exposure().probed()),
              List.of(),
              Optional.empty()));
    }
    for (IpAddress address : smallestFirst) {
      List<Integer> ports = sampledPorts(address);
      if (reserve(used, address, (ports.size() + PORTS_PER_UNIT - 1) / PORTS_PER_UNIT)) {
        entries.put(address, entries.get(address).withSampledPorts(ports));
      }
      podNodes(address)
          .filter(nodes -> reserve(used, address, nodes.size()))
          .ifPresent(nodes -> entries.put(address, entries.get(address).withPodNodes(nodes)));
    }
    return List.copyOf(entries.values());
  }

  /**
   * Returns the ports at which an unanswered client should cause probes. Other ports leave clients
   * unanswered on purpose: they are closed, have source ranges, or have no ready pod.
   */
  private List<Integer> sampledPorts(IpAddress address) {
    return services(address).stream()
        .filter(service -> service.probePort() != 0)
        .filter(service -> !snapshot.endpointsOf(service.key()).readyNodes().isEmpty())
        .flatMap(service -> service.exposure().ports().values().stream())
        .filter(port -> Ports.TCP.equals(port.protocol()))
        .map(ServicePort::port)
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the nodes that have a pod of an address, if all its Services have policy Local. */
  private Optional<PodNodes> podNodes(IpAddress address) {
    List<Service> services = holdingServices.get(address);
    if (services.isEmpty() || !services.stream().allMatch(Service::localTrafficOnly)) {
      return Optional.empty();
    }
    Set<String> running = new HashSet<>();
    Set<String> unready = new HashSet<>();
    for (Service service : services) {
      Endpoints endpoints = snapshot.endpointsOf(service.key());
      for (String node : endpoints.nodes()) {
        boolean mayHaveEnded =
            endpoints.unreadyNodes().contains(node) && !endpoints.servingNodes().contains(node);
        (mayHaveEnded ? unready : running).add(node);
      }
    }
    unready.removeAll(running);
    return Optional.of(new PodNodes(running, unready));
  }

  /** Reserves space in the part of an address, and returns false if there is not enough. */
  private boolean reserve(int[] used, IpAddress address, int size) {
    demands.merge(address, size, Integer::sum);
    int part = Table.partOf(address);
    boolean fits = used[part] + size <= MAX_PER_PART;
    used[part] += fits ? size : 0;
    return fits;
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

  /**
   * Returns the Service's ready pods of one IP family, by EndpointSlice, so that nodes can avoid
   * pods on a dead node. Returns none if they exceed {@link #MAX_PER_SERVICE}. It also returns none
   * with {@code externalTrafficPolicy: Local}, where a node uses only its own pods.
   */
  private List<ReadyPods> slices(Service service, IpFamily family) {
    List<ReadyPods> slices =
        snapshot.endpointsOf(service.key()).readyPods().stream()
            .filter(slice -> slice.family() == family && !service.localTrafficOnly())
            .toList();
    return podPorts(service, slices) > MAX_PER_SERVICE ? List.of() : slices;
  }

  /**
   * Returns the client networks from which Herald answers pings to the address. These are the
   * source ranges that the address's Services allow, without ranges that another one contains.
   * Returns none for an address on a node's interface, since that node's kernel answers ping
   * itself. It also returns none while the address has no ready pod, so that ping shows the outage.
   */
  private List<Cidr> pingSources(IpAddress address, List<Service> services) {
    if (!holders.of(address).isEmpty()
        || plan.assignment(address).filter(Assignment::unready).isPresent()) {
      return List.of();
    }
    List<Cidr> disjoint = new ArrayList<>();
    services.stream()
        .map(Service::exposure)
        .flatMap(
            exposure ->
                exposure.restricted()
                    ? exposure.sourceRanges().stream()
                    : Stream.of(Link.DEFAULT_ROUTES.get(address.family())))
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

  private List<NodeRulesAddress.Port> ports(List<Service> services, IpFamily family) {
    SortedMap<String, NodeRulesAddress.Port> ports = new TreeMap<>();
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
                List<NodeRulesAddress.Pod> pods =
                    slices.stream()
                        .flatMap(slice -> pods(slice, name))
                        .distinct()
                        .sorted(Comparator.comparing(NodeRulesAddress.Pod::address))
                        .toList();
                if (!pods.isEmpty() && Ports.isTcpOrUdp(port)) {
                  ports.putIfAbsent(
                      port.toString(),
                      new NodeRulesAddress.Port(
                          port,
                          selective,
                          service.clientAffinity(),
                          Annotations.hasUdpSessions(service),
                          pods));
                }
              });
    }
    return List.copyOf(ports.values());
  }

  private static boolean excludesClients(Exposure exposure, IpFamily family) {
    return exposure.restricted()
        && !exposure.sourceRanges().contains(Link.DEFAULT_ROUTES.get(family));
  }

  private Stream<NodeRulesAddress.Pod> pods(ReadyPods slice, long portName) {
    return slice.port(portName).stream()
        .flatMap(
            port ->
                slice
                    .pods()
                    .map(
                        pod ->
                            new NodeRulesAddress.Pod(
                                pod.address(), port, nodeNames.getOrDefault(pod.node(), ""))));
  }
}
