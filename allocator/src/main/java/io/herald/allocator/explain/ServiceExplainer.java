package io.herald.allocator.explain;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.explain.ServiceAnswer.Eligibility;
import io.herald.allocator.explain.ServiceAnswer.Reason;
import io.herald.model.api.Move;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.AllocatorSection.LastMove;
import io.herald.placement.owners.Placement;
import io.herald.placement.owners.Refusal;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.owners.Unannounced.Cause;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the {@link ServiceAnswer} for one Service from the allocator's last decision. It does no
 * I/O.
 */
public final class ServiceExplainer {

  /**
   * The causes of an unannounced Service that lie with the nodes, so that each node has a reason of
   * its own. All other causes lie with the Service, and apply to every node alike.
   */
  private static final Set<Cause> NODE_CAUSES =
      EnumSet.of(
          Cause.NO_SUCH_INTERFACE,
          Cause.NO_USABLE_INTERFACE,
          Cause.NO_ELIGIBLE_NODE,
          Cause.NODE_CHECK_FAILED,
          Cause.NO_NODE_IN_SUBNET);

  private static final String LAST_RESORT = "if no other can";

  private final DecisionPass pass;
  private final Service service;
  private final Optional<Unannounced> unannounced;
  private final Map<IpAddress, SortedMap<String, Refusal>> refusals;

  /** For each of the Service's addresses that prefers the node with all its pods, that node. */
  private final Map<IpAddress, String> podNodes = new TreeMap<>();

  private ServiceExplainer(DecisionPass pass, Service service) {
    this.pass = pass;
    this.service = service;
    unannounced = Optional.ofNullable(pass.unannounced().get(service.key()));
    refusals =
        Placement.refusals(
            pass.input(),
            pass.placementSettings(),
            pass.input().addressesByService().getOrDefault(service.key(), List.of()));
    for (IpAddress address :
        endpoints().podNode().isPresent() ? refusals.keySet() : Set.<IpAddress>of()) {
      Placement.podNode(pass.input(), pass.placementSettings(), address)
          .ifPresent(node -> podNodes.put(address, node));
    }
  }

  /**
   * Returns what the allocator has decided for a Service, or empty if the Service was not in the
   * snapshot of that decision.
   */
  public static Optional<ServiceAnswer> explain(DecisionPass pass, ServiceKey key) {
    return explain(pass, key, address -> List.of());
  }

  /** Returns the same together with the last {@code moves} of the Service's addresses. */
  public static Optional<ServiceAnswer> explain(
      DecisionPass pass, ServiceKey key, Function<IpAddress, List<Move>> moves) {
    return Optional.ofNullable(pass.snapshot().services().get(key))
        .map(service -> new ServiceExplainer(pass, service).answer(moves));
  }

  private ServiceAnswer answer(Function<IpAddress, List<Move>> moves) {
    ServiceKey key = service.key();
    AllocatorProblems problems = new AllocatorProblems(pass);
    return new ServiceAnswer(
        service.resourceVersion(),
        pass.isOurs(service),
        Records.texts(pass.allocation().foreignAddresses().getOrDefault(key, List.of())),
        pass.allocation().foreignRefused().getOrDefault(key, ""),
        unassigned(),
        withDeadNodes(unannounced.map(this::refine).orElse(Reason.NONE), problems),
        unannounced
            .filter(
                why ->
                    why.cause() == Cause.NO_ELIGIBLE_NODE || why.cause() == Cause.NODE_CHECK_FAILED)
            .isPresent(),
        pass.routing().services().contains(key),
        List.copyOf(endpoints().readyNodes()),
        refusals.keySet().stream().map(address -> address(address, moves.apply(address))).toList(),
        isOnlyRouted()
            ? List.of()
            : pass.snapshot().nodes().values().stream().map(this::eligibility).toList(),
        pools(),
        pass.leftOut().getOrDefault(key, List.of()),
        pass.isOurs(service) ? problems.ofSetup(service) : List.of(),
        pass.isOurs(service) && problems.targetPorts(service).allWrong());
  }

  /**
   * Puts a statement that all pods are on dead nodes, if they are, in front of the reason why the
   * Service is not announced. An existing reason keeps its code, because scripts match on it.
   */
  private Reason withDeadNodes(Reason reason, AllocatorProblems problems) {
    return problems
        .ofDeadNodes(service)
        .map(
            dead ->
                reason.exists()
                    ? new Reason(
                        reason.cause(), dead.message() + "; " + reason.message(), dead.remedy())
                    : new Reason(
                        ProblemCode.PODS_ON_DEAD_NODES.label(), dead.message(), dead.remedy()))
        .orElse(reason);
  }

  private Endpoints endpoints() {
    return pass.snapshot().endpointsOf(service.key());
  }

  private ServiceAnswer.Address address(IpAddress address, List<Move> moves) {
    return new ServiceAnswer.Address(
        address.toString(),
        pass.gatewayOf(address),
        refusals.get(address).entrySet().stream()
            .map(
                entry ->
                    new ServiceAnswer.Refused(
                        entry.getKey(),
                        entry.getValue() != Refusal.NOT_SELECTED,
                        entry.getValue().toString()))
            .toList(),
        moves.stream()
            .map(
                move ->
                    new LastMove(
                        address.toString(),
                        move.from(),
                        move.to(),
                        AddressList.time(move.at()),
                        move.reason()))
            .toList());
  }

  private List<ServiceAnswer.Pool> pools() {
    return !pass.isOurs(service) || !service.ingress().isEmpty()
        ? List.of()
        : Allocation.checkPools(
                service, pass.snapshot(), pass.allocation().announced(), pass.allocationSettings())
            .stream()
            .map(verdict -> new ServiceAnswer.Pool(verdict.pool(), verdict.objection().orElse("")))
            .toList();
  }

  /**
   * Returns why the Service has no address, or {@link Reason#NONE}. If the configuration has an
   * error and no usable pool, that error is the reason.
   */
  private Reason unassigned() {
    ClusterSnapshot snapshot = pass.snapshot();
    boolean hasPools =
        snapshot
            .pending()
            .successor()
            .or(snapshot::configuration)
            .filter(known -> !known.pools().isEmpty())
            .isPresent();
    return snapshot.problems().stream()
        .filter(error -> error.isInvalidating() && !hasPools)
        .findFirst()
        .map(
            error ->
                error.missingKind().equals("IPAddressPool")
                    ? new Reason("NoPool", error.message(), error.fix())
                    : new Reason(
                        "InvalidConfiguration",
                        "the configuration is invalid: "
                            + error.object()
                            + ": "
                            + error.description(),
                        error.fix()))
        .or(
            () ->
                Optional.ofNullable(pass.allocation().unassigned().get(service.key()))
                    .map(why -> new Reason(name(why.cause()), why.reason(), why.fix())))
        .orElse(Reason.NONE);
  }

  /**
   * Returns why the Service is not announced. If no node is eligible and all nodes were rejected
   * for the same reason, the result has a more specific cause, such as {@code NoLocalEndpoint}.
   */
  private Reason refine(Unannounced why) {
    // If the Service has only one address, use the message that does not name the address.
    String message = refusals.size() == 1 ? shortMessage(why) : why.message();
    Set<Refusal> all =
        refusals.values().stream()
            .flatMap(byNode -> byNode.values().stream())
            .filter(unused -> why.cause() == Cause.NO_ELIGIBLE_NODE)
            .collect(Collectors.toSet());
    if (all.equals(Set.of(Refusal.NO_LOCAL_ENDPOINT))) {
      return new Reason("NoLocalEndpoint", message, why.remedy());
    } else if (all.equals(Set.of(Refusal.NOT_SELECTED))) {
      return new Reason("NoNodeSelected", message, why.remedy());
    } else if (all.equals(Set.of(Refusal.EXCLUDED))) {
      return new Reason(
          "NodesExcluded",
          message,
          "remove the label from a node with kubectl herald drain NODE --undo");
    }
    return new Reason(why.cause().toString(), message, why.remedy());
  }

  /**
   * Returns why the Service is not announced, without naming the address. This shorter message
   * exists only if the reason comes from layer 2 alone. Otherwise the method returns the message of
   * {@code why}.
   */
  private String shortMessage(Unannounced why) {
    return refusals.keySet().stream()
        .flatMap(address -> Stream.ofNullable(pass.placement().unannounced().get(address)))
        .filter(unused -> why.equals(pass.placement().unannouncedServices().get(service.key())))
        .findFirst()
        .orElse(why)
        .message();
  }

  private boolean isOnlyRouted() {
    Unannounced layer2 = pass.placement().unannouncedServices().get(service.key());
    return layer2 != null
        && layer2.cause() == Cause.NO_MATCHING_ADVERTISEMENT
        && unannounced.filter(why -> why.cause() == layer2.cause()).isEmpty();
  }

  private Eligibility eligibility(Node node) {
    return unannounced
        .filter(why -> !NODE_CAUSES.contains(why.cause()))
        .map(this::shortMessage)
        .or(
            () ->
                refusals.values().stream()
                    .flatMap(byNode -> Stream.ofNullable(byNode.get(node.name())))
                    .findFirst()
                    .map(Refusal::toString))
        .map(reason -> new Eligibility(node.name(), "no", reason))
        .or(() -> drawback(node).map(reason -> new Eligibility(node.name(), LAST_RESORT, reason)))
        .orElseGet(() -> new Eligibility(node.name(), "yes", remark(node)));
  }

  /** Returns why a node under suspicion keeps its addresses, or else a remark about the pods. */
  private String remark(Node node) {
    boolean suspected = node.readyUnknown() || node.frozenRules().isPresent();
    List<IpAddress> doubted =
        refusals.keySet().stream()
            .filter(address -> suspected || isServedElsewhere(address))
            .toList();
    String kept = explanationsOfOwned(node.name(), doubted);
    return kept.isEmpty() ? podPreference(node.name()) : kept;
  }

  private boolean isServedElsewhere(IpAddress address) {
    return pass.input().speakers().stream()
        .anyMatch(report -> report.checks().servedElsewhere().containsKey(address));
  }

  /**
   * Returns a remark for the node that has all pods, or for the node that owns an address in its
   * place. Returns an empty string for the other nodes.
   */
  private String podPreference(String node) {
    if (podNodes.containsValue(node)) {
      return "it is preferred, because all pods are there";
    }
    return explanationsOfOwned(
        node,
        podNodes.keySet().stream()
            .filter(pass.placement().nodesWithLocalPods()::containsKey)
            .toList());
  }

  /** Returns placement's explanations for those of the addresses that the node owns. */
  private String explanationsOfOwned(String node, Collection<IpAddress> addresses) {
    return addresses.stream()
        .filter(
            address ->
                pass.placement()
                    .plan()
                    .assignment(address)
                    .filter(planned -> planned.isOwnedBy(node))
                    .isPresent())
        .map(address -> address + " " + pass.placement().explanations().get(address))
        .collect(Collectors.joining("; "));
  }

  private Optional<String> drawback(Node node) {
    Set<String> ready = endpoints().readyNodes();
    if (node.isExcluded(pass.placementSettings().ignoreExcludeLabel())) {
      return Optional.of(Refusal.EXCLUDED.toString());
    } else if (node.isRetiring()) {
      return Optional.of("it has the label " + Node.RETIRING_LABEL);
    } else if (service.prefersSameNode()
        && !service.localTrafficOnly()
        && !ready.isEmpty()
        && !ready.contains(node.name())) {
      return Optional.of("trafficDistribution is PreferSameNode, and no pod is ready there");
    } else if (node.cordon().isPresent()) {
      String kept = explanationsOfOwned(node.name(), refusals.keySet());
      return Optional.of(kept.isEmpty() ? "it is cordoned" : "it is cordoned; " + kept);
    }
    return Optional.empty();
  }

  private static String name(Unassigned.Cause cause) {
    return switch (cause) {
      case NO_POOL -> "NoPool";
      case POOL_NOT_FOR_SERVICE -> "NoPoolForService";
      case POOL_FULL -> "PoolFull";
      case UNKNOWN_POOL -> "UnknownPool";
      case WRONG_FAMILY -> "WrongFamily";
      case OUTSIDE_POOLS -> "AddressOutsidePools";
      case NOT_SHARED -> "AddressNotShared";
      case RESERVED -> "AddressReserved";
      case PORT_IN_USE -> "PortInUse";
      case OCCUPIED -> "AddressOccupied";
      case CONFIGURATION_REFUSED -> "InvalidConfiguration";
      case WAITING_FOR_NETWORK -> "WaitingForNetwork";
      case IMPOSSIBLE_REQUEST -> "ImpossibleRequest";
    };
  }
}
