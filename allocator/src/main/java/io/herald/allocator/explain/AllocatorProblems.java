package io.herald.allocator.explain;

import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.NetworkState;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.IneffectiveField;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.NodeHealth;
import io.herald.placement.owners.Unannounced;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the problems of the configuration, the Services and the nodes from the allocator's last
 * decision. It does no I/O.
 *
 * <p>Each method whose name starts with {@code of} returns the problems of one subject. {@link
 * #ofService} lists the subjects of a Service, and {@link #all} lists those of a decision.
 *
 * <p>These problems appear in {@code /state}, next to those that the other components of a speaker
 * supply. To add a kind of problem, create the {@link Problem} where it is noticed, and add its
 * code to {@link ProblemCode} and to the table in {@code docs/troubleshooting.md}.
 */
public final class AllocatorProblems {

  /**
   * Matches a {@code loadBalancerClass} that was probably meant for Herald, or for the MetalLB that
   * it replaces.
   */
  private static final Pattern OWN_CLASSES = Pattern.compile("(?i)metallb|herald");

  private final DecisionPass pass;
  private final List<Cidr> subnets;
  private final List<RoutedInsideSubnet> routedInside;
  private final Set<ProbeTarget> refused;
  private final Map<IpAddress, String> nodeAddresses;
  private final Map<IpAddress, ServiceKey> reservations = new TreeMap<>();
  private final Map<ServiceKey, List<IpAddress>> reserved;

  AllocatorProblems(DecisionPass pass) {
    this.pass = pass;
    pass.snapshot()
        .configuration()
        .ifPresent(
            known ->
                known
                    .pools()
                    .forEach(
                        pool ->
                            pool.reservations()
                                .forEach(
                                    (address, service) ->
                                        reservations.put(address, ServiceKey.parse(service)))));
    reserved = reservations.keySet().stream().collect(Collectors.groupingBy(reservations::get));
    nodeAddresses = Node.addressesOf(pass.snapshot().nodes().values());
    subnets =
        pass.snapshot().nodes().values().stream()
            .flatMap(node -> node.links().stream())
            .flatMap(link -> link.subnets().stream())
            .map(subnet -> new Cidr(subnet.network(), subnet.prefixLength()))
            .distinct()
            .toList();
    routedInside =
        pass.snapshot()
            .configuration()
            .map(configuration -> RoutedInsideSubnet.find(configuration, subnets))
            .orElse(List.of());
    refused =
        reachableSpeakers()
            .flatMap(report -> report.checks().refused().stream())
            .collect(Collectors.toSet());
  }

  static Problem ofConfiguration(ConfigurationProblem found) {
    return found.isError()
        ? Problem.error(
            ProblemCode.INVALID_CONFIGURATION,
            found.object().toString(),
            found.description(),
            found.fix())
        : warning(found);
  }

  private static Problem warning(ConfigurationProblem found) {
    String object = found.object().toString();
    // A ConfigurationProblem has only text, and this is its one fix that depends on the
    // installation.
    Fix fix =
        found.fix().equals(Unannounced.ADD_FRR.toString())
            ? Unannounced.ADD_FRR
            : Fix.text(found.fix());
    return found.waiting()
        ? Problem.warning(ProblemCode.CHANGE_WAITING, object, found.description(), found.fix())
        : Problem.warning(ProblemCode.CONFIGURATION_WARNING, object, found.description(), fix);
  }

  /**
   * Returns a problem for each node whose IP address has changed under its speaker: the speaker is
   * {@code missing} from the cluster, and used an address that its Node object no longer lists.
   * Returns none if no speaker uses an address of its Node, since the speakers are then set up to
   * use another network.
   */
  static List<Problem> ofChangedNodeAddresses(
      Map<String, Node> nodes, Collection<SpeakerReport> reports, Set<String> missing) {
    Map<Boolean, List<SpeakerReport>> matches =
        reports.stream()
            .filter(
                report ->
                    nodes.containsKey(report.node())
                        && !nodes.get(report.node()).addresses().isEmpty())
            .collect(
                Collectors.partitioningBy(
                    report ->
                        IpAddress.tryParse(report.memberId().host())
                            .filter(nodes.get(report.node()).addresses()::contains)
                            .isPresent()));
    return matches.get(false).stream()
        .filter(report -> missing.contains(report.node()) && !matches.get(true).isEmpty())
        .map(
            report ->
                Problem.error(
                    ProblemCode.NODE_ADDRESS_CHANGED,
                    report.node(),
                    "its address has changed, and its speaker still uses "
                        + report.memberId().host(),
                    "delete the speaker's pod on that node, and give the node a fixed address"))
        .toList();
  }

  Stream<Problem> all() {
    return Stream.of(
            pass.snapshot().services().values().stream()
                .flatMap(service -> ofService(service).stream()),
            pass.snapshot().configuration().stream()
                .flatMap(known -> known.pools().stream())
                .flatMap(pool -> ofLeases(pool.network().state())),
            MissingPermissions.of(pass),
            ofUnservedAddresses(),
            ofIgnoredReadiness(),
            ofGateways(),
            ofNamespaces().values().stream())
        .flatMap(stream -> stream);
  }

  /**
   * Returns a problem for each namespace whose objects need more memory than Herald allows one
   * namespace, by the namespace's name.
   */
  Map<String, Problem> ofNamespaces() {
    Map<String, Problem> problems = new HashMap<>();
    pass.snapshot()
        .overBudget()
        .forEach((namespace, kind) -> problems.put(namespace, overBudget(namespace, kind)));
    return problems;
  }

  private static Problem overBudget(String namespace, String kind) {
    String objects = kind.equals("namespaces") ? "labels" : kind;
    return Problem.error(
        ProblemCode.NAMESPACE_OVER_BUDGET,
        "Namespace " + namespace,
        "the %s of namespace %s need too much of Herald's memory, so its Services keep their addresses but get no new ones"
            .formatted(objects, namespace),
        "delete some of these %s, or make them smaller (see docs/security.md)".formatted(objects));
  }

  List<Problem> ofService(Service service) {
    List<Problem> problems = new ArrayList<>();
    ofAllocation(service).ifPresent(problems::add);
    ofAnnouncement(service).ifPresent(problems::add);
    if (!pass.isOurs(service)) {
      problems.addAll(service.loadBalancer() ? ofOtherClass(service) : ofFields(service));
      return problems;
    }
    problems.addAll(ofNodeAddressesInUse(service));
    problems.addAll(ofReservations(service));
    problems.addAll(ofConditions(service));
    problems.addAll(ofSetup(service));
    ofEndpoints(service).ifPresent(problems::add);
    ofDeadNodes(service).ifPresent(problems::add);
    problems.addAll(ofLeftOutNodes(service));
    return problems;
  }

  /**
   * Returns the mistakes in how a Service and its pool are set up, such as a misspelled annotation,
   * a wrong {@code targetPort}, or an address outside the nodes' subnets. None of the Service's
   * conditions shows them.
   */
  List<Problem> ofSetup(Service service) {
    List<Problem> problems = new ArrayList<>(ofFields(service));
    problems.addAll(targetPorts(service).problems());
    ofPreferredNode(service).ifPresent(problems::add);
    problems.addAll(ofSubnets(service));
    return problems;
  }

  private Optional<Problem> ofAllocation(Service service) {
    return Optional.ofNullable(pass.allocation().unassigned().get(service.key()))
        .map(
            why ->
                Problem.error(
                    ProblemCode.NO_ADDRESS,
                    name(service),
                    "no address: " + why.reason(),
                    why.fix()));
  }

  private Optional<Problem> ofAnnouncement(Service service) {
    // Report an unannounced Service as a warning instead of an error while its condition Announced
    // is still true. The condition stays true for a grace period, so replacing a pod or a speaker
    // causes no error.
    ServiceCondition shown = service.conditions().get(ServiceCondition.ANNOUNCED);
    return Optional.ofNullable(pass.unannounced().get(service.key()))
        .filter(why -> why.cause() != Unannounced.Cause.NO_ENDPOINTS)
        .map(
            why ->
                Problem.error(ProblemCode.NOT_ANNOUNCED, name(service), why.message(), why.remedy())
                    .warningIf(shown != null && shown.holds()));
  }

  private Optional<Problem> ofEndpoints(Service service) {
    return Optional.ofNullable(pass.unannounced().get(service.key()))
        .filter(why -> why.cause() == Unannounced.Cause.NO_ENDPOINTS)
        .filter(why -> !targetPorts(service).allWrong())
        .map(
            why ->
                Problem.warning(ProblemCode.NO_ENDPOINTS, name(service), why.message(), why.fix()));
  }

  /**
   * Returns a problem if all pods of a Service are on nodes that are down. Its address may still be
   * announced, because a Service's last pods stay ready until Kubernetes notices the failure.
   */
  Optional<Problem> ofDeadNodes(Service service) {
    if (pass.deadNodes().isEmpty() || service.ingress().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(pass.snapshot().endpointsOf(service.key()).nodes())
        .filter(nodes -> !nodes.isEmpty() && pass.deadNodes().containsAll(nodes))
        .map(
            nodes ->
                Problem.error(
                    ProblemCode.PODS_ON_DEAD_NODES,
                    name(service),
                    "all its pods are on nodes that are down: "
                        + Unannounced.names(List.copyOf(nodes)),
                    "bring such a node back, or run a pod on another node"));
  }

  private List<Problem> ofNodeAddressesInUse(Service service) {
    return service.ingress().stream()
        .filter(nodeAddresses::containsKey)
        .map(
            address ->
                Problem.warning(
                    ProblemCode.NODE_ADDRESS_IN_USE,
                    name(service),
                    "its address %s is on an interface of node %s, so it cannot fail over, and the Service's ports hide those of the node"
                        .formatted(address, nodeAddresses.get(address)),
                    "if that is not intended, remove the address from spec.addresses of "
                        + poolOf(address)
                        + ", and from the Service if it requests it"))
        .toList();
  }

  /**
   * Returns a problem for each reservation that waits for this Service, which keeps the addresses
   * that it has.
   */
  private List<Problem> ofReservations(Service service) {
    List<Problem> problems = new ArrayList<>();
    for (IpAddress address : service.ingress()) {
      ServiceKey named = reservations.getOrDefault(address, service.key());
      if (!named.equals(service.key())) {
        problems.add(
            Problem.warning(
                ProblemCode.RESERVATION_WAITS,
                name(service),
                "its address %s is reserved for %s, which cannot get it while this Service has it"
                    .formatted(address, named),
                "request another address for this Service, or remove the reservation from "
                    + poolOf(address)));
      }
    }
    for (IpAddress address : reserved.getOrDefault(service.key(), List.of())) {
      if (!service.ingress().isEmpty() && !service.ingress().contains(address)) {
        problems.add(
            Problem.warning(
                ProblemCode.RESERVATION_WAITS,
                name(service),
                "it keeps its present address, although %s is reserved for it".formatted(address),
                "request that address in %s, or remove the reservation from %s"
                    .formatted(ServiceAnnotation.LOAD_BALANCER_IPS.key(), poolOf(address))));
      }
    }
    return problems;
  }

  private List<Problem> ofLeftOutNodes(Service service) {
    return pass.leftOut().getOrDefault(service.key(), List.of()).stream()
        .map(
            cause ->
                Problem.warning(
                    ProblemCode.NOT_SPREAD,
                    name(service),
                    "a node is left out: " + cause,
                    "correct that on the node (see docs/spreading.md)"))
        .toList();
  }

  private Optional<Problem> ofPreferredNode(Service service) {
    Set<String> nodes = pass.snapshot().nodes().keySet();
    return Annotations.preferredNode(service)
        .filter(node -> !nodes.isEmpty() && !nodes.contains(node))
        .map(
            node ->
                Problem.warning(
                    ProblemCode.UNKNOWN_NODE,
                    name(service),
                    "the annotation %s names the node \"%s\", which does not exist"
                        .formatted(ServiceAnnotation.PREFERRED_NODE, node),
                    "write a name that kubectl get nodes lists, or remove the annotation"));
  }

  private List<Problem> ofSubnets(Service service) {
    List<Problem> problems = new ArrayList<>();
    for (IpAddress address : service.ingress()) {
      if (isOutsideNetworks(address)) {
        problems.add(
            Problem.warning(
                ProblemCode.OUTSIDE_NODE_NETWORKS,
                name(service),
                "its address " + address + " is in no node's subnet, so clients may not reach it",
                "change spec.addresses of "
                    + poolOf(address)
                    + " to addresses of the nodes' network, unless a router on that network has an address in the pool's subnet"));
      }
      routedInside.stream()
          .filter(
              routed -> routed.contains(address) && !pass.unannounced().containsKey(service.key()))
          .findFirst()
          .map(
              routed ->
                  Problem.warning(
                      ProblemCode.ROUTED_INSIDE_NODE_NETWORK,
                      name(service),
                      "only BGP announces its address %s, so hosts in the nodes' subnet %s cannot reach it"
                          .formatted(address, routed.subnet()),
                      routed.fix()))
          .ifPresent(problems::add);
    }
    return problems;
  }

  TargetPorts targetPorts(Service service) {
    return TargetPorts.of(service, pass.snapshot().endpointsOf(service.key()), refused);
  }

  /**
   * Returns a warning if a Service has no address, and its {@code loadBalancerClass} contains
   * "metallb" or "herald" but is not the class that Herald serves. Any other Service of another
   * class is assumed to have a controller of its own.
   */
  private List<Problem> ofOtherClass(Service service) {
    String fix =
        pass.allocationSettings()
            .loadBalancerClass()
            .map(
                served ->
                    "delete the Service, and create it with spec.loadBalancerClass: " + served)
            .orElse("delete the Service, and create it without spec.loadBalancerClass");
    return service
        .loadBalancerClass()
        .filter(
            name ->
                service.ingress().isEmpty()
                    && !service.foreignIngress()
                    && OWN_CLASSES.matcher(name).find())
        .map(
            name ->
                Problem.warning(
                    ProblemCode.SERVICE_IGNORED,
                    name(service),
                    "it has no address, and Herald does not serve its spec.loadBalancerClass "
                        + name,
                    fix))
        .stream()
        .toList();
  }

  private String poolOf(IpAddress address) {
    return pass.snapshot().configuration().stream()
        .flatMap(configuration -> configuration.pools().stream())
        .filter(pool -> pool.contains(address))
        .map(pool -> "IPAddressPool " + pool.name())
        .findFirst()
        .orElse("its pool");
  }

  /**
   * Returns the problems that can be read from the Service object alone: fields and annotations
   * that have no effect, and the conditions {@code Spread} and {@code VirtualMAC} if they are
   * false.
   */
  public static List<Problem> ofObject(Service service) {
    return Stream.concat(ofFields(service).stream(), ofConditions(service).stream()).toList();
  }

  private static List<Problem> ofFields(Service service) {
    ProblemCode code =
        service.loadBalancer() ? ProblemCode.UNKNOWN_ANNOTATION : ProblemCode.SERVICE_IGNORED;
    return service.ineffective().values().stream()
        .sorted(Comparator.comparing(IneffectiveField::subject))
        .map(
            field ->
                Problem.warning(
                    code, name(service), field.subject() + " " + field.reason(), field.fix()))
        .toList();
  }

  private static List<Problem> ofConditions(Service service) {
    List<Problem> problems = new ArrayList<>();
    service
        .failure(ServiceCondition.SPREAD)
        .ifPresent(
            cause ->
                problems.add(
                    Problem.warning(
                        ProblemCode.NOT_SPREAD,
                        name(service),
                        "not spread: " + cause,
                        conditionFix(
                            service,
                            ServiceCondition.SPREAD,
                            "spreading",
                            ServiceAnnotation.SPREAD))));
    service
        .failure(ServiceCondition.VIRTUAL_MAC)
        .ifPresent(
            cause ->
                problems.add(
                    Problem.warning(
                        ProblemCode.NO_VIRTUAL_MAC,
                        name(service),
                        "no virtual MAC address: " + cause,
                        conditionFix(
                            service,
                            ServiceCondition.VIRTUAL_MAC,
                            "failover",
                            ServiceAnnotation.VIRTUAL_MAC))));
    return problems;
  }

  private static Fix conditionFix(
      Service service, String type, String page, ServiceAnnotation annotation) {
    ServiceCondition condition = service.conditions().get(type);
    boolean off = condition != null && condition.reason().equals("NotEnabled");
    return (off ? Fix.ENABLE_SPREAD : Fix.text("correct that"))
        .then(" (see docs/%s.md), or remove the annotation %s".formatted(page, annotation.key()));
  }

  /** Returns a problem for each DHCP lease of a pool whose last renewal has failed. */
  private static Stream<Problem> ofLeases(NetworkState state) {
    return state.leases().stream()
        .filter(lease -> lease.address().isPresent() && !lease.attempt().problem().isEmpty())
        .map(
            lease ->
                Problem.error(
                    ProblemCode.LEASE_NOT_RENEWED,
                    lease.address().orElseThrow().toString(),
                    "its lease was not renewed: " + lease.attempt().problem(),
                    "check the DHCP server: it must run, and answer on the nodes' network"));
  }

  private boolean isOutsideNetworks(IpAddress address) {
    return subnets.stream().noneMatch(subnet -> subnet.contains(address))
        && pass.input().previous().assignment(address).flatMap(Assignment::owner).isPresent();
  }

  /**
   * Returns a problem for each address that answers through another node, but not through its
   * owner. The problem can persist, because Herald moves an address only once after a forwarding
   * failure, and not at all if Services share it or the move would cut connections.
   */
  private Stream<Problem> ofUnservedAddresses() {
    List<Problem> problems = new ArrayList<>();
    for (SpeakerReport report : reachableSpeakers().toList()) {
      report
          .checks()
          .servedElsewhere()
          .forEach(
              (address, other) -> {
                if (pass.placement()
                    .plan()
                    .assignment(address)
                    .filter(planned -> planned.isOwnedBy(report.node()))
                    .isPresent()) {
                  problems.add(
                      Problem.error(
                          ProblemCode.NOT_FORWARDED,
                          address.toString(),
                          "it answers through %s, but not through %s, which announces it"
                              .formatted(other, report.node()),
                          "check kube-proxy and the network plugin on %s, or move the address with kubectl herald move"
                              .formatted(report.node())));
                }
              });
    }
    return problems.stream();
  }

  /**
   * Returns a warning for each node that keeps its addresses only because many other Nodes are not
   * ready either.
   */
  private Stream<Problem> ofIgnoredReadiness() {
    var health = new NodeHealth(pass.snapshot().nodes());
    return reachableSpeakers()
        .flatMap(report -> Stream.ofNullable(pass.snapshot().nodes().get(report.node())))
        .filter(node -> node.readyUnknown() && !health.isNotReady(node.name()))
        .map(
            node ->
                Problem.warning(
                    ProblemCode.NODE_CHECK_UNDECIDED,
                    node.name(),
                    "its condition Ready is Unknown, but it keeps its addresses, because at least half of the Nodes are in that state",
                    "check the kubelet and its connection to the API server, and delete the Nodes that are gone for good"));
  }

  private Stream<SpeakerReport> reachableSpeakers() {
    return pass.input().speakers().stream().filter(report -> !report.unreachable());
  }

  private Stream<Problem> ofGateways() {
    Set<String> withoutRules =
        pass.input().speakers().stream()
            .filter(report -> !report.hasNodeRules())
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    return pass.input().previous().assignments().values().stream()
        .filter(planned -> !pass.gatewayOf(planned.address()).isEmpty())
        .flatMap(
            planned ->
                planned.owner().filter(owner -> withoutRules.contains(owner.node())).stream()
                    .map(
                        owner ->
                            Problem.warning(
                                ProblemCode.GATEWAY_PROBLEM,
                                owner.node(),
                                "the gateway "
                                    + pass.gatewayOf(planned.address())
                                    + " is not used: the speaker does not run the node rules",
                                Fix.text("to turn on the node rules, ")
                                    .then(Fix.ENABLE_NODE_RULES)
                                    .then(
                                        "; or remove the annotation "
                                            + AddressPool.GATEWAY
                                            + " of "
                                            + poolOf(planned.address())))))
        .distinct();
  }

  private static String name(Service service) {
    return service.ref().toString();
  }
}
