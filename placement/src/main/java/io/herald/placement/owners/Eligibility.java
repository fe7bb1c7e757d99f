package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PoolsByAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.report.ServiceProxies;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced.Cause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which nodes may announce an address with ARP or NDP, and explains the result if none may.
 * This is the first step of {@link Placement}.
 *
 * <p>This class checks the Services at the address. A Service is announced only if a pool contains
 * the address, one of its endpoints is serving, and an L2Advertisement applies to it. {@link
 * LiveNodes} then checks and ranks the nodes. An instance is valid for one snapshot of the cluster.
 * Not thread-safe.
 */
final class Eligibility {

  private final ClusterSnapshot snapshot;
  private final PlacementInput input;
  private final PlacementSettings settings;
  private final PoolsByAddress pools;
  private final SpeakerPresences speakers;
  private final LiveNodes liveNodes;
  private final NodeHealth health;
  private final LostSubnets lostSubnets;
  private final List<SelectedNodes> advertisements = new ArrayList<>();
  private final Map<String, List<SelectedNodes>> byPool = new HashMap<>();

  Eligibility(PlacementInput input, Configuration configuration, PlacementSettings settings) {
    this.input = input;
    this.snapshot = input.snapshot();
    this.settings = settings;
    pools = new PoolsByAddress(configuration.pools());
    health = new NodeHealth(snapshot.nodes());
    speakers = new SpeakerPresences(input, settings, health);
    lostSubnets = new LostSubnets(snapshot.nodes(), speakers.nodes(Presence::isLive));
    liveNodes =
        new LiveNodes(
            speakers.reported(),
            health,
            ServiceProxies.of(input.speakers()).starting(),
            new AddressHolders(snapshot.nodes(), input.speakers()),
            new UnreachedLinks(input.speakers()),
            input.previous(),
            settings.honourExcludeStrictly());
    for (L2Advertisement advertisement : configuration.l2Advertisements()) {
      advertisements.add(new SelectedNodes(advertisement, liveNodes.speakers()));
    }
  }

  SpeakerPresences speakers() {
    return speakers;
  }

  EvaluatedAddress evaluate(IpAddress address, SortedSet<ServiceKey> services) {
    List<AddressUser> users = users(address, services);
    List<AddressUser> announced = users.stream().filter(AddressUser::isAnnounced).toList();
    String problems =
        users.stream()
            .flatMap(user -> user.whyUnannounced().stream())
            .map(Unannounced::message)
            .distinct()
            .collect(Collectors.joining("; "));
    if (announced.isEmpty()) {
      return new EvaluatedAddress(
          address,
          users,
          whileUnready(address, users),
          new Unannounced(cause(users), problems),
          List.of());
    }
    Optional<String> podNode = podNode(address, announced);
    List<Requirements> requirements =
        announced.stream().map(user -> user.requirements().withPodNode(podNode)).toList();
    RankedNodes eligibleNodes = rank(address, users, requirements);
    if (eligibleNodes.isEmpty()) {
      return noEligibleNode(address, users, liveNodes.refusals(address, requirements));
    }
    int served = eligibleNodes.best().get(0).servableServices();
    String remark =
        served < announced.size()
            ? "no node can serve all of " + services + "; " + served + " at most"
            : problems;
    List<Event> warnings =
        eligibleNodes.best().get(0).availability().isExcluded()
            ? excludedWarnings(address, announced)
            : List.of();
    return new EvaluatedAddress(
        address, users, eligibleNodes, new Unannounced(Cause.NO_ELIGIBLE_NODE, remark), warnings);
  }

  /**
   * Ranks the nodes with a live speaker, and an owner that stand-ins answer for. The owner of a
   * spread address is left out, because it needs a speaker to keep its node rules up to date, and a
   * move breaks no connection.
   *
   * <p>If that leaves no healthy node, all nodes with stand-ins take part, unless the address is
   * new or its owner has a speaker. A new address must be probed for, and an owner hands over only
   * to a speaker.
   */
  private RankedNodes rank(
      IpAddress address, List<AddressUser> users, List<Requirements> requirements) {
    Set<String> owner = speakers.replacedOwner(address);
    boolean spread = users.stream().allMatch(user -> user.service().isSpread());
    RankedNodes ranked = liveNodes.eligibleNodes(address, requirements, spread ? Set.of() : owner);
    boolean none = ranked.isEmpty() || ranked.best().get(0).failsCheck();
    return none && (!owner.isEmpty() || speakers.isWithdrawn(address))
        ? liveNodes.eligibleNodes(address, requirements, speakers.nodes(Presence.REPLACED::equals))
        : ranked;
  }

  /**
   * Returns whether the successor of a retiring owner has only lost its speaker, and would go on
   * serving the address's new clients if it had one.
   */
  boolean keepsSuccessor(EvaluatedAddress address, Assignment before, String owner) {
    String successor = before.successor().map(Candidate::node).orElse("");
    if (speakers.presence(successor) != Presence.REPLACED
        || !before.isOwnedBy(owner)
        || address.isSpread()) {
      return false;
    }
    RankedNodes ranked =
        liveNodes.eligibleNodes(
            address.address(), announced(address.users()), Set.of(owner, successor));
    return ranked.retiring(owner).isPresent() && ranked.best(successor).isPresent();
  }

  private static List<Requirements> announced(List<AddressUser> users) {
    return users.stream().filter(AddressUser::isAnnounced).map(AddressUser::requirements).toList();
  }

  /**
   * Returns the node that has all pods of all the given Services, if the address should prefer it.
   * There is no preference while that node's speaker is unreachable, because Kubernetes lists a
   * dead node's pods for minutes. There is none for a node that {@code herald drain} has drained,
   * because the address would return there if all other nodes had the exclusion label too. There is
   * also none if a Service has several addresses of this IP family, since their purpose is to use
   * several nodes.
   */
  private Optional<String> podNode(IpAddress address, List<AddressUser> users) {
    List<Service> services = users.stream().map(AddressUser::service).toList();
    Optional<String> node = snapshot.endpointsOf(services.get(0).key()).podNode();
    boolean applies =
        settings.followPods()
            && node.filter(liveNodes::isReachable).isPresent()
            && node.map(snapshot.nodes()::get)
                .filter(home -> home.drained() && home.isExcluded())
                .isEmpty()
            && !services.stream().allMatch(Service::localTrafficOnly)
            && services.stream()
                .allMatch(
                    service ->
                        snapshot.endpointsOf(service.key()).podNode().equals(node)
                            && !hasSibling(service, address));
    return applies ? node : Optional.empty();
  }

  private boolean hasSibling(Service service, IpAddress address) {
    return input.addressesByService().getOrDefault(service.key(), List.of()).stream()
        .anyMatch(other -> other.family() == address.family() && !other.equals(address));
  }

  /**
   * Returns the nodes that may announce an address whose Services have no serving pod. A Service
   * that was never announced has none. Otherwise there are at most two:
   *
   * <ul>
   *   <li>The last owner goes on answering while pods that it leads to may have connections.
   *       Readiness concerns only new connections, and open ones would stall once their clients'
   *       ARP entries expire. With policy Local, a former owner takes its place if only that one
   *       has such pods.
   *   <li>Another node may announce the address if the successors of lost pods are all starting
   *       there. The address can then move before the first client arrives.
   * </ul>
   */
  private RankedNodes whileUnready(IpAddress address, List<AddressUser> users) {
    Assignment before = input.previous().assignment(address).orElse(null);
    if (before == null || before.lastOwner().isEmpty()) {
      return RankedNodes.NONE;
    }
    String owner = speakers.holder(before).orElseThrow();
    String node =
        Stream.concat(Stream.of(owner), before.formerOwners().stream())
            .filter(
                candidate ->
                    users.stream()
                        .anyMatch(user -> hasUnreadyPodsBehind(candidate, user.service())))
            .findFirst()
            .orElse(owner);
    List<Requirements> requirements =
        users.stream()
            .filter(user -> before.services().contains(user.service().key()))
            .filter(
                user ->
                    input.pods().deselected().contains(user.service().key())
                        || (before.owner().isPresent()
                            && hasUnreadyPodsBehind(node, user.service())))
            .map(user -> user.requirements().withoutEndpoints())
            .toList();
    return new RankedNodes(
        Stream.concat(
                liveNodes
                    .eligibleNodes(address, requirements, speakers.replacedOwner(address))
                    .find(node)
                    .stream(),
                nodeOfStartingPods(address, users)
                    .filter(other -> !other.node().equals(node))
                    .stream())
            .toList());
  }

  private boolean hasUnreadyPodsBehind(String node, Service service) {
    Endpoints endpoints = snapshot.endpointsOf(service.key());
    return endpoints.isUnready()
        && !input.pods().unreadyTooLong().contains(service.key())
        && (!service.localTrafficOnly() || endpoints.anyOn(node));
  }

  /**
   * Returns the node on which all pods of the Services are starting, if it would rank highest once
   * they are ready and the operator has not named a node.
   */
  private Optional<EligibleNode> nodeOfStartingPods(IpAddress address, List<AddressUser> users) {
    if (!users.stream()
        .map(AddressUser::service)
        .allMatch(
            service ->
                input.pods().starting().contains(service.key())
                    && !input.pods().unreadyTooLong().contains(service.key())
                    && Annotations.preferredNode(service).isEmpty())) {
      return Optional.empty();
    }
    Optional<String> podNode = podNode(address, users);
    RankedNodes ranked =
        liveNodes.eligibleNodes(
            address,
            users.stream()
                .map(user -> user.requirements().withoutEndpoints().withPodNode(podNode))
                .toList(),
            Set.of());
    return ranked.podNode().flatMap(ranked::best);
  }

  /**
   * Returns the nodes that may announce the address with ARP or NDP, ranked together with the nodes
   * in {@code routing}, which advertise it over BGP. A node that does both appears twice.
   */
  RankedNodes eligibleNodes(
      IpAddress address, SortedSet<ServiceKey> services, Set<String> routing) {
    List<EligibleNode> all = new ArrayList<>(evaluate(address, services).eligibleNodes().all());
    routing.forEach(node -> liveNodes.bgpNode(node, address).ifPresent(all::add));
    return new RankedNodes(all);
  }

  /**
   * Returns the reason why clients probably cannot reach an address although it has an owner: the
   * owner fails a health check, or it is outside the address's subnet and all nodes inside have
   * lost their speakers. Returns empty if neither is the case, or if no owner could serve it.
   */
  Optional<Unannounced> whyUnserved(PlacedAddress placed) {
    IpAddress address = placed.address();
    List<Requirements> requirements = announced(placed.evaluated().users());
    Optional<String> chosen = placed.owner().map(EligibleNode::node);
    return requirements.isEmpty()
        ? Optional.empty()
        : Stream.concat(
                speakers.absentOwner(address).filter(owner -> placed.held()).stream(),
                chosen.stream())
            .flatMap(owner -> health.lastResort(owner, address.family()).stream())
            .findFirst()
            .or(() -> chosen.flatMap(node -> lostSubnets.whyUnserved(node, address, requirements)));
  }

  private static Cause cause(Collection<Refusal> refusals) {
    if (refusals.contains(Refusal.NO_SUCH_INTERFACE)) {
      return Cause.NO_SUCH_INTERFACE;
    }
    return Set.of(Refusal.NO_USABLE_INTERFACE).containsAll(refusals)
        ? Cause.NO_USABLE_INTERFACE
        : Cause.NO_ELIGIBLE_NODE;
  }

  /**
   * Picks the cause to report for an address when none of its Services can be announced. {@code
   * NoEndpoints} is chosen last, because it often ends by itself, whereas the other causes need a
   * change of the configuration.
   */
  private static Cause cause(List<AddressUser> users) {
    return users.stream()
        .flatMap(user -> user.whyUnannounced().stream())
        .map(Unannounced::cause)
        .min(Comparator.comparing(cause -> cause == Cause.NO_ENDPOINTS))
        .orElse(Cause.NO_ELIGIBLE_NODE);
  }

  /**
   * Returns, for each node with a live speaker that may not announce {@code address}, the reason
   * why it may not.
   */
  SortedMap<String, Refusal> refusals(IpAddress address, SortedSet<ServiceKey> services) {
    return liveNodes.refusals(address, announced(users(address, services)));
  }

  private List<AddressUser> users(IpAddress address, SortedSet<ServiceKey> services) {
    Optional<AddressPool> pool = pools.covering(address);
    Optional<Assignment> before = input.previous().assignment(address);
    return services.stream()
        .map(snapshot.services()::get)
        .filter(Objects::nonNull)
        .map(service -> user(service, pool, before))
        .toList();
  }

  /**
   * Returns a Service's endpoints, in which an address's holder counts as ready if it is tolerated.
   */
  private Endpoints endpoints(Service service, Assignment before) {
    return snapshot
        .endpointsOf(service.key())
        .forAnnouncers(speakers.holder(before).stream().toList());
  }

  private AddressUser user(
      Service service, Optional<AddressPool> pool, Optional<Assignment> before) {
    Endpoints endpoints =
        before
            .map(planned -> endpoints(service, planned))
            .orElseGet(() -> snapshot.endpointsOf(service.key()));
    List<SelectedNodes> matching =
        pool.map(this::covering).orElse(List.of()).stream()
            .filter(nodes -> service.isSelectedBy(nodes.advertisement().serviceSelectors()))
            .toList();
    boolean local = service.localTrafficOnly();
    Requirements requirements =
        new Requirements(
            matching,
            Optional.of(endpoints).filter(all -> local),
            Optional.of(endpoints).filter(all -> !local && service.prefersSameNode()),
            Optional.empty(),
            Annotations.wantsSpreading(service));
    List<String> withoutSpeaker =
        local
            ? endpoints.servingNodes().stream().filter(node -> !liveNodes.contains(node)).toList()
            : List.of();
    return new AddressUser(
        service,
        requirements,
        whyUnannounced(service, pool, endpoints, matching),
        withoutSpeaker,
        endpoints.servingNodes());
  }

  /**
   * Returns a reason why the Service cannot be announced from any node: its address is in no pool,
   * it has no serving endpoint, no L2Advertisement applies to it, or it combines address sharing
   * with {@code serviceSelectors}. Returns empty if there is no such reason.
   */
  private Optional<Unannounced> whyUnannounced(
      Service service,
      Optional<AddressPool> pool,
      Endpoints endpoints,
      List<SelectedNodes> matching) {
    if (pool.isEmpty()) {
      return Optional.of(new Unannounced(Cause.IP_NOT_ALLOWED, "no pool holds the address"));
    }
    if (!endpoints.anyServing()) {
      return Optional.of(Unannounced.withoutEndpoints(service, endpoints));
    }
    if (matching.isEmpty()) {
      String message =
          "no L2Advertisement covers pool " + pool.get().name() + " for " + service.key();
      List<SelectedNodes> forOthers = covering(pool.get());
      return Optional.of(
          forOthers.isEmpty()
              ? new Unannounced(Cause.NO_MATCHING_ADVERTISEMENT, message)
              : new Unannounced(
                  Cause.NO_MATCHING_ADVERTISEMENT,
                  message,
                  "make spec.serviceSelectors of "
                      + withServiceSelectors(forOthers)
                      + " match the Service's labels, or create another advertisement"));
    }
    return isInSharingConflict(service, matching)
        ? Optional.of(
            new Unannounced(
                Cause.SHARED_IP_WITH_SERVICE_SELECTOR,
                service.key()
                    + " has the annotation metallb.io/allow-shared-ip, which excludes an"
                    + " L2Advertisement with serviceSelectors",
                "remove the annotation or the serviceSelectors of "
                    + withServiceSelectors(matching)))
        : Optional.empty();
  }

  private static String withServiceSelectors(List<SelectedNodes> advertisements) {
    return Refusal.names(
        advertisements.stream()
            .map(SelectedNodes::advertisement)
            .filter(advertisement -> !advertisement.serviceSelectors().isEmpty())
            .toList());
  }

  /**
   * Returns whether the Service has the annotation {@code metallb.io/allow-shared-ip} while one of
   * its L2Advertisements has {@code serviceSelectors}. This is not allowed, because the Services at
   * one address could then match advertisements that select different nodes, and an address has
   * only one owner.
   */
  private static boolean isInSharingConflict(Service service, List<SelectedNodes> matching) {
    boolean bySelector =
        matching.stream().anyMatch(nodes -> !nodes.advertisement().serviceSelectors().isEmpty());
    return bySelector && Annotations.mentionsSharing(service);
  }

  private List<SelectedNodes> covering(AddressPool pool) {
    return byPool.computeIfAbsent(
        pool.name(),
        unused ->
            advertisements.stream().filter(nodes -> nodes.advertisement().covers(pool)).toList());
  }

  private EvaluatedAddress noEligibleNode(
      IpAddress address, List<AddressUser> users, SortedMap<String, Refusal> refusals) {
    SortedMap<String, Refusal> reasons = new TreeMap<>(refusals);
    users.stream()
        .filter(AddressUser::isAnnounced)
        .flatMap(user -> user.withoutSpeaker().stream())
        .forEach(node -> reasons.put(node, Refusal.NO_SPEAKER));
    List<String> withoutInterface =
        refusals.keySet().stream()
            .filter(node -> refusals.get(node) == Refusal.NO_SUCH_INTERFACE)
            .toList();
    Cause cause = cause(refusals.values());
    if (refusals.isEmpty()) {
      return new EvaluatedAddress(
          address,
          users,
          RankedNodes.NONE,
          new Unannounced(cause, "no speaker is alive", Refusal.ASK_DOCTOR),
          List.of());
    }
    List<L2Advertisement> covering =
        users.stream()
            .filter(AddressUser::isAnnounced)
            .flatMap(user -> user.advertisements().stream())
            .toList();
    String message = Unannounced.listed(reasons);
    String fix = Refusal.fixes(reasons.values(), covering);
    List<Event> warnings = List.of();
    if (!withoutInterface.isEmpty()) {
      String interfaces = compareInterfaces(address, covering, Set.copyOf(withoutInterface));
      message += "; " + interfaces;
      warnings = interfaceWarnings(address, users, withoutInterface, interfaces + "; " + fix);
    }
    return new EvaluatedAddress(
        address, users, RankedNodes.NONE, new Unannounced(cause, message, fix), warnings);
  }

  /**
   * Returns a message that lists the interfaces that the L2Advertisements name, and those that the
   * given nodes really have.
   */
  private String compareInterfaces(
      IpAddress address, List<L2Advertisement> covering, Set<String> nodes) {
    List<String> wanted =
        covering.stream()
            .flatMap(advertisement -> advertisement.interfaces().stream())
            .sorted()
            .distinct()
            .toList();
    List<String> present =
        liveNodes.speakers().stream()
            .filter(speaker -> nodes.contains(speaker.node()))
            .flatMap(speaker -> speaker.links().stream())
            .sorted(
                Comparator.comparing((Link link) -> !link.isOnLink(address))
                    .thenComparing(Link::name))
            .map(Link::name)
            .distinct()
            .toList();
    return "%s names %s, but the nodes have %s"
        .formatted(
            Refusal.names(covering),
            Unannounced.names(wanted),
            present.isEmpty() ? "no usable interface" : Unannounced.names(present));
  }

  /**
   * Returns an {@code announceFailed} event for each Service. The event says that a node has none
   * of the interfaces that the L2Advertisement names. The message begins with MetalLB's text,
   * because users' alerts match on it.
   */
  private List<Event> interfaceWarnings(
      IpAddress address, List<AddressUser> users, List<String> nodes, String advice) {
    String node =
        input
            .previous()
            .assignment(address)
            .flatMap(assignment -> assignment.owner())
            .map(owner -> owner.node())
            .filter(nodes::contains)
            .orElse(nodes.get(0));
    String message =
        ("the interfaces specified by LB IP \"%s\" doesn't exist in assigned node \"%s\" with"
                + " protocol \"layer2\"; %s")
            .formatted(address, node, advice);
    return users.stream()
        .filter(AddressUser::isAnnounced)
        .map(user -> warning(user, EventReason.ANNOUNCE_FAILED, message))
        .toList();
  }

  private List<Event> excludedWarnings(IpAddress address, List<AddressUser> announced) {
    String message =
        ("every node that could announce \"%s\" has the label %s; announcing anyway: remove the"
                + " label from a node, or set herald.services.honour-exclude-label-strictly to have"
                + " nobody announce")
            .formatted(address, Node.EXCLUDE_LABEL);
    return announced.stream()
        .map(user -> warning(user, EventReason.EXCLUDED_NODES_ONLY, message))
        .toList();
  }

  private Event warning(AddressUser user, EventReason reason, String message) {
    return new Event(
        user.service().ref(), Event.Type.WARNING, reason, message, Event.SPEAKER, settings.node());
  }
}
