package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.ProbeTarget.Role;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.util.Collection;
import java.util.Collections;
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
 * Picks the Service ports for the forwarding check, in which speakers probe Services through a node
 * to test whether that node forwards traffic. The plan lists these targets for all speakers.
 *
 * <p>The targets are the API server's Service and, for each IP family, a few Services for each
 * {@link Reason}; {@link #MAX_TARGETS} at most. The oldest Services of each namespace are
 * preferred, so that new Services do not change the choice. Services with source ranges or session
 * affinity, or without a TCP port or a ready pod, are not probed. The time taken is linear in the
 * number of Services and their nodes.
 */
final class ProbeTargets {

  static final int EXAMINED_PER_FAMILY = 8;
  static final int CLUSTER_PER_FAMILY = 4;
  static final int LOCAL_PER_NODE = 2;
  static final int MAX_NODES = 32;
  static final int MAX_TARGETS = 64;

  /** Why a Service is a target. The first reason that applies counts. */
  private enum Reason {
    /** A speaker reports that clients get no answer at one of the Service's ports. */
    CLIENTS_FAIL,
    /** The Service has the annotation {@code herald.io/probe: "true"}. */
    REQUESTED,
    /**
     * The Service can clear a node that seems to have failed. There are {@link #CLUSTER_PER_FAMILY}
     * such Services with {@code externalTrafficPolicy: Cluster}, and {@link #LOCAL_PER_NODE} with
     * {@code Local} on each node.
     */
    WITNESS
  }

  private record Option(Service service, IpAddress address, int port, Reason reason) {}

  /**
   * A group of Services from which a few are picked.
   *
   * @param node the node on which witnesses with {@code externalTrafficPolicy: Local} have pods;
   *     empty for all other Services
   */
  private record Group(Reason reason, IpFamily family, Optional<String> node) {
    int limit() {
      if (reason != Reason.WITNESS) {
        return EXAMINED_PER_FAMILY;
      }
      return node.isPresent() ? LOCAL_PER_NODE : CLUSTER_PER_FAMILY;
    }
  }

  /**
   * The order of preference among possible probe targets. For each reason, Services with {@code
   * externalTrafficPolicy: Cluster} come first, since they can be probed through every node, and
   * then the oldest.
   */
  private static final Comparator<Option> ORDER =
      Comparator.comparing(Option::reason)
          .thenComparing(option -> option.service().localTrafficOnly())
          .thenComparing(option -> option.service().created())
          .thenComparing(option -> option.service().key())
          .thenComparing(option -> option.address().family());

  private final ClusterSnapshot snapshot;
  private final Map<IpAddress, SortedSet<Integer>> failingPorts = new HashMap<>();
  private final Map<Group, TreeSet<Option>> groups = new HashMap<>();

  private ProbeTargets(ClusterSnapshot snapshot, Collection<SpeakerReport> speakers) {
    this.snapshot = snapshot;
    speakers.stream()
        .filter(speaker -> !speaker.unreachable())
        .flatMap(speaker -> speaker.checks().failingPorts().stream())
        .forEach(
            failing ->
                failingPorts
                    .computeIfAbsent(failing.address(), unused -> new TreeSet<>())
                    .add(failing.port()));
  }

  /**
   * Returns the Service ports that the speakers probe to test whether nodes forward traffic: the
   * API server's Service, followed by a few of the Services that are announced on layer 2 or over
   * BGP.
   */
  static List<ProbeTarget> pick(
      ClusterSnapshot snapshot,
      Plan plan,
      List<RoutedAddress> routed,
      Collection<SpeakerReport> speakers) {
    return among(snapshot, plan.assignments().values(), routed, speakers).targets();
  }

  /** Chooses from the Services at the given addresses. */
  static ProbeTargets among(
      ClusterSnapshot snapshot,
      Collection<Assignment> assignments,
      List<RoutedAddress> routed,
      Collection<SpeakerReport> speakers) {
    ProbeTargets choice = new ProbeTargets(snapshot, speakers);
    for (Assignment assignment : assignments) {
      if (assignment.owner().isPresent()) {
        assignment.services().forEach(key -> choice.offer(key, assignment.address()));
      }
    }
    routed.forEach(route -> choice.offer(route.service(), route.address()));
    return choice;
  }

  /** Returns the Services that have a place in a group. */
  Set<ServiceKey> members() {
    return groups.values().stream()
        .flatMap(TreeSet::stream)
        .map(option -> option.service().key())
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether a Service has lost the place that it had in an earlier choice. Any Service may
   * then be the best for that place.
   */
  boolean hasVacancySince(ProbeTargets earlier) {
    return earlier.groups.entrySet().stream()
        .anyMatch(
            group ->
                group.getValue().stream().anyMatch(option -> !hasPlace(group.getKey(), option)));
  }

  private boolean hasPlace(Group group, Option option) {
    TreeSet<Option> members = groups.get(group);
    return members != null && members.contains(option);
  }

  List<ProbeTarget> targets() {

    Map<Option, SortedSet<String>> chosen = new TreeMap<>(ORDER);
    groups.forEach(
        (group, options) -> {
          for (Option option : options) {
            SortedSet<String> nodes = chosen.computeIfAbsent(option, unused -> new TreeSet<>());
            group.node().ifPresent(nodes::add);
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

  private void offer(ServiceKey key, IpAddress address) {
    Service service = snapshot.services().get(key);
    Set<String> ready = snapshot.endpointsOf(key).readyNodes();
    if (service == null || service.probePort() == 0 || ready.isEmpty()) {
      return;
    }
    Option option = option(service, address);
    List<Optional<String>> nodes =
        option.reason() == Reason.WITNESS && service.localTrafficOnly()
            ? ready.stream().map(Optional::of).toList()
            : List.of(Optional.empty());
    for (Optional<String> node : nodes) {
      Group group = new Group(option.reason(), address.family(), node);
      TreeSet<Option> oldest = groups.computeIfAbsent(group, unused -> new TreeSet<>(ORDER));
      // Add the Service as a possible target. If it has several addresses of this IP family, they
      // compare as equal, so only the first is added.
      oldest.add(option);
      if (oldest.size() > group.limit()) {
        oldest.remove(mostDispensable(oldest));
      }
    }
  }

  private Option option(Service service, IpAddress address) {
    for (int port : failingPorts.getOrDefault(address, Collections.emptySortedSet())) {
      if (service.exposure().ports().containsValue(new ServicePort(Ports.TCP, port))) {
        return new Option(service, address, port, Reason.CLIENTS_FAIL);
      }
    }
    Reason reason = service.requestsProbes() ? Reason.REQUESTED : Reason.WITNESS;
    return new Option(service, address, service.probePort(), reason);
  }

  /**
   * Returns the probe target to drop when there are too many: the newest Service whose namespace
   * has an older one among them, or else the newest of all. This keeps one namespace from crowding
   * out the others.
   */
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

  /**
   * Returns the address and port at which speakers probe a Service to test whether nodes forward
   * traffic. With {@code externalTrafficPolicy: Local}, the result also lists up to {@link
   * #MAX_NODES} nodes that have a ready pod. The nodes in {@code chosenFor} come first, because the
   * Service was picked to test them.
   */
  private static ProbeTarget target(
      ClusterSnapshot snapshot, Option option, Set<String> chosenFor) {
    Service service = option.service();
    Set<String> ready =
        service.localTrafficOnly() ? snapshot.endpointsOf(service.key()).readyNodes() : Set.of();
    return new ProbeTarget(
        option.address(),
        option.port(),
        Stream.concat(chosenFor.stream(), ready.stream())
            .distinct()
            .limit(MAX_NODES)
            .collect(Collectors.toSet()),
        option.reason() == Reason.WITNESS ? Role.WITNESS : Role.EXAMINED);
  }
}
