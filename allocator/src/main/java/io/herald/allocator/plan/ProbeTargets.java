package io.herald.allocator.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Picks the Service ports for the forwarding check: that of the API server, and a few of the
 * tenants'. The oldest Services are taken, so that new ones do not change the choice. Pure, and
 * linear in the number of Services and their nodes.
 */
final class ProbeTargets {

  static final int CLUSTER_PER_FAMILY = 4;
  static final int LOCAL_PER_NODE = 2;
  static final int MAX_NODES = 32;
  static final int MAX_TARGETS = 64;

  private record Option(Service service, IpAddress address) {}

  /** A scope that needs targets: one node with policy Local, or all nodes with policy Cluster. */
  private record Slot(IpFamily family, Optional<String> node) {}

  /** Policy Cluster comes first, since such a target covers every node. */
  private static final Comparator<Option> ORDER =
      Comparator.comparing((Option option) -> option.service().localTrafficOnly())
          .thenComparing(option -> option.service().created())
          .thenComparing(option -> option.service().key())
          .thenComparing(option -> option.address().family());

  private ProbeTargets() {}

  /** The targets among the addresses that are announced at layer 2 or over BGP. */
  static List<ProbeTarget> pick(ClusterSnapshot snapshot, Plan plan, List<RoutedAddress> routed) {
    Map<Slot, TreeSet<Option>> slots = new HashMap<>();
    for (Assignment assignment : plan.assignments().values()) {
      if (assignment.owner().isPresent()) {
        assignment.services().forEach(key -> offer(slots, snapshot, key, assignment.address()));
      }
    }
    routed.forEach(route -> offer(slots, snapshot, route.service(), route.address()));

    Map<Option, SortedSet<String>> chosen = new TreeMap<>(ORDER);
    slots.forEach(
        (slot, options) -> {
          for (Option option : options) {
            SortedSet<String> nodes = chosen.computeIfAbsent(option, unused -> new TreeSet<>());
            slot.node().ifPresent(nodes::add);
          }
        });
    Stream<ProbeTarget> tenants =
        chosen.entrySet().stream().map(entry -> target(snapshot, entry.getKey(), entry.getValue()));
    return Stream.concat(apiServer(snapshot).stream(), tenants).limit(MAX_TARGETS).toList();
  }

  private static Optional<ProbeTarget> apiServer(ClusterSnapshot snapshot) {
    return Optional.ofNullable(snapshot.services().get(ServiceKey.API_SERVER))
        .filter(service -> service.probePort() != 0 && !service.clusterIps().isEmpty())
        .map(service -> ProbeTarget.ofApiServer(service.clusterIps().get(0), service.probePort()));
  }

  private static void offer(
      Map<Slot, TreeSet<Option>> slots,
      ClusterSnapshot snapshot,
      ServiceKey key,
      IpAddress address) {
    Service service = snapshot.services().get(key);
    Set<String> ready = snapshot.endpointsOf(key).readyNodes();
    if (service == null || service.probePort() == 0 || ready.isEmpty()) {
      return;
    }
    boolean local = service.localTrafficOnly();
    List<Optional<String>> nodes =
        local ? ready.stream().map(Optional::of).toList() : List.of(Optional.empty());
    for (Optional<String> node : nodes) {
      TreeSet<Option> oldest =
          slots.computeIfAbsent(new Slot(address.family(), node), unused -> new TreeSet<>(ORDER));
      // Further addresses of a Service in the same family compare equal, and are not added.
      oldest.add(new Option(service, address));
      if (oldest.size() > (local ? LOCAL_PER_NODE : CLUSTER_PER_FAMILY)) {
        oldest.remove(mostDispensable(oldest));
      }
    }
  }

  /** The newest of a namespace that has several, so that no tenant crowds out the others. */
  private static Option mostDispensable(TreeSet<Option> options) {
    Set<String> namespaces = new HashSet<>();
    Option dispensable = options.last();
    for (Option option : options) {
      if (!namespaces.add(option.service().key().namespace())) {
        dispensable = option;
      }
    }
    return dispensable;
  }

  /** If there are too many nodes, those for which the Service was chosen come first. */
  private static ProbeTarget target(
      ClusterSnapshot snapshot, Option option, Set<String> chosenFor) {
    Service service = option.service();
    Set<String> ready =
        service.localTrafficOnly() ? snapshot.endpointsOf(service.key()).readyNodes() : Set.of();
    return new ProbeTarget(
        option.address(),
        service.probePort(),
        Stream.concat(chosenFor.stream(), ready.stream())
            .distinct()
            .limit(MAX_NODES)
            .collect(Collectors.toSet()));
  }
}
