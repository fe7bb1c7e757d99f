package io.herald.placement.routes;

import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpPeer;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.routing.Offer;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.placement.owners.AddressHolders;
import io.herald.placement.owners.NodeHealth;
import io.herald.placement.owners.NodeRank;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.owners.Unannounced.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the nodes that advertise an address over BGP.
 *
 * <p>A node is eligible if a BGPAdvertisement selects it, it has a BGPPeer for the address's IP
 * family, its network is available, and the address is not another node's own. With {@code
 * externalTrafficPolicy: Local} it also needs a serving pod. The eligible nodes are ranked much as
 * on layer 2, and all that rank as high as the best node with FRR advertise the address.
 *
 * <p>Results are cached, since thousands of Services have the same one. An instance is valid for
 * one snapshot of the cluster. Not thread-safe.
 */
final class AnnouncingNodes {

  /**
   * The reasons for not advertising that matter less than a missing pod. If one of them applies to
   * a node that also lacks the pod that {@code externalTrafficPolicy: Local} requires, the missing
   * pod is reported instead.
   */
  private static final Set<BgpRefusal> CHECKED_AFTER_PODS =
      EnumSet.of(BgpRefusal.EXCLUDED, BgpRefusal.NO_PEER);

  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final List<BgpPeer> peers;
  private final PlacementSettings settings;
  private final NodeHealth health;
  private final AddressHolders holders;
  private final Routers routers;
  private final Map<CacheKey, Candidates> candidates = new HashMap<>();
  private final Map<String, NodeRank> nodeRanks = new HashMap<>();
  private final Map<String, List<BgpPeer>> peersByNode = new HashMap<>();
  private final Map<CacheKey, Result> results = new HashMap<>();

  /**
   * The inputs that determine which nodes advertise an address.
   *
   * @param advertisements the names of the BGPAdvertisements, which are faster to compare than the
   *     objects
   * @param holders the nodes whose own address it is
   * @param local the nodes with the Service's pods, if it has {@code externalTrafficPolicy: Local}
   * @param withoutRules the nodes whose kube-proxy is down and has no rules for the address
   */
  private record CacheKey(
      List<String> advertisements,
      IpFamily family,
      Set<String> holders,
      Optional<Pods> local,
      Set<String> withoutRules) {}

  /**
   * The nodes that have pods of a Service with {@code externalTrafficPolicy: Local}.
   *
   * @param serving the nodes with a serving pod, which may be terminating
   * @param ready the nodes with a ready pod
   */
  private record Pods(SortedSet<String> serving, SortedSet<String> ready) {}

  /**
   * The nodes that may advertise an address, before the location of the Service's pods is
   * considered.
   *
   * @param eligible each such node, with the BGPAdvertisements that select it
   * @param refusals each other node, with the reason why it may not
   * @param conflict a description of two BGPAdvertisements that contradict each other on some node,
   *     if there are any
   */
  private record Candidates(
      SortedMap<String, List<BgpAdvertisement>> eligible,
      SortedMap<String, BgpRefusal> refusals,
      Optional<String> conflict) {}

  /**
   * How one address of one Service is advertised over BGP.
   *
   * @param offers for each BGPAdvertisement, the route's attributes and the nodes that advertise
   *     it; empty if no node may advertise the address
   * @param refusal the reason why no node may, if {@code offers} is empty
   * @param unserved the reason why the routes deliver no traffic, if all advertising nodes fail a
   *     health check or none has an established session
   * @param conflict a description of two BGPAdvertisements that contradict each other on some node,
   *     if there are any
   * @param excludedOnly whether nodes that are excluded from load balancers by their label
   *     advertise the address as a last resort
   */
  record Result(
      List<Offer> offers,
      Optional<Unannounced> refusal,
      Optional<Unannounced> unserved,
      Optional<String> conflict,
      boolean excludedOnly) {}

  AnnouncingNodes(
      Map<String, Node> nodes, List<BgpPeer> peers, Routers routers, PlacementSettings settings) {
    this.nodes.putAll(nodes);
    this.routers = routers;
    health = new NodeHealth(nodes);
    // Pass no speaker reports, so that only the addresses in the Node objects count as a node's
    // own. Other addresses on its interfaces do no harm, because a BGP router sends packets to the
    // route's next hop and does not look the address up with ARP or NDP.
    holders = new AddressHolders(nodes, List.of());
    this.peers = peers;
    this.settings = settings;
  }

  /**
   * Returns the nodes that advertise the address, with the attributes of their routes.
   *
   * @param matching the BGPAdvertisements that apply to the address's pool and its Service
   * @param endpoints the Service's endpoints if it has {@code externalTrafficPolicy: Local};
   *     otherwise empty
   */
  Result of(List<BgpAdvertisement> matching, IpAddress address, Optional<Endpoints> endpoints) {
    IpFamily family = address.family();
    Set<String> holding = holders.of(address);
    List<String> names = matching.stream().map(BgpAdvertisement::name).toList();
    Optional<Pods> local =
        endpoints
            .map(all -> all.forAnnouncers(all.toleratedNodes()))
            .map(all -> new Pods(all.servingNodes(), all.readyNodes()));
    Candidates all =
        candidates.computeIfAbsent(
            new CacheKey(names, family, holding, Optional.empty(), Set.of()),
            unused -> candidates(matching, family, holding));
    Set<String> withoutRules = health.withoutRulesFor(address);
    return results.computeIfAbsent(
        new CacheKey(names, family, holding, local, withoutRules),
        unused -> choose(matching, family, all, local, withoutRules));
  }

  private Candidates candidates(
      List<BgpAdvertisement> matching, IpFamily family, Set<String> holding) {
    SortedMap<String, BgpRefusal> refusals = new TreeMap<>();
    SortedMap<String, List<BgpAdvertisement>> eligible = new TreeMap<>();
    String conflict = null;
    for (Node node : nodes.values()) {
      List<BgpAdvertisement> nodeAdvertisements =
          matching.stream().filter(ad -> selects(ad, node)).toList();
      Optional<String> contradiction = AdvertisementConflicts.among(nodeAdvertisements, family);
      Optional<BgpRefusal> reason =
          contradiction
              .map(unused -> BgpRefusal.CONFLICT)
              .or(() -> nodeRefusal(node, nodeAdvertisements, family, holding));
      if (reason.isPresent()) {
        refusals.put(node.name(), reason.get());
      } else {
        eligible.put(node.name(), nodeAdvertisements);
      }
      conflict = conflict == null ? contradiction.orElse(null) : conflict;
    }
    return new Candidates(eligible, refusals, Optional.ofNullable(conflict));
  }

  /**
   * Picks the nodes that advertise an address from the eligible ones, and builds their routes. For
   * a Service with {@code externalTrafficPolicy: Local}, only the nodes with its pods are visited,
   * which is faster in a large cluster. All nodes are visited only to explain why none may
   * advertise.
   */
  private Result choose(
      List<BgpAdvertisement> matching,
      IpFamily family,
      Candidates all,
      Optional<Pods> local,
      Set<String> withoutRules) {
    SortedMap<String, List<BgpAdvertisement>> eligible =
        local.map(pods -> servingOnly(all.eligible(), pods)).orElse(all.eligible());
    SortedSet<String> announcing = best(eligible.keySet(), rank(family, local, withoutRules));
    List<Offer> offers = offers(matching, family, eligible, announcing);
    return new Result(
        offers,
        offers.isEmpty() ? Optional.of(refusal(matching, all, local)) : Optional.empty(),
        unserved(announcing, family).or(() -> withoutSession(offers, family)),
        all.conflict(),
        announcing.stream().anyMatch(this::isExcluded));
  }

  private static SortedMap<String, List<BgpAdvertisement>> servingOnly(
      SortedMap<String, List<BgpAdvertisement>> eligible, Pods pods) {
    SortedMap<String, List<BgpAdvertisement>> serving = new TreeMap<>();
    for (String node : pods.serving()) {
      List<BgpAdvertisement> nodeAdvertisements = eligible.get(node);
      if (nodeAdvertisements != null) {
        serving.put(node, nodeAdvertisements);
      }
    }
    return serving;
  }

  private static Unannounced refusal(
      List<BgpAdvertisement> matching, Candidates all, Optional<Pods> local) {
    if (all.conflict().isPresent()) {
      return new Unannounced(Cause.CONFLICTING_ADVERTISEMENTS, all.conflict().get());
    }
    SortedMap<String, BgpRefusal> refusals = new TreeMap<>(all.refusals());
    // No node advertises the address, so the message needs a reason for the eligible nodes too.
    // Each of them either is excluded from load balancers by its label, or lacks a local pod.
    // Assume the label here; the next statement corrects that for the nodes without a pod.
    all.eligible().keySet().forEach(node -> refusals.put(node, BgpRefusal.EXCLUDED));
    local.ifPresent(
        pods ->
            refusals.replaceAll(
                (node, why) ->
                    pods.serving().contains(node) || !CHECKED_AFTER_PODS.contains(why)
                        ? why
                        : BgpRefusal.NO_LOCAL_ENDPOINT));
    if (refusals.isEmpty()) {
      return new Unannounced(Cause.NO_PEER, "there is no node");
    }
    String advertisements =
        "BGPAdvertisement "
            + Unannounced.names(matching.stream().map(BgpAdvertisement::name).toList());
    return new Unannounced(
        Set.of(BgpRefusal.NO_PEER).containsAll(refusals.values())
            ? Cause.NO_PEER
            : Cause.NO_ELIGIBLE_NODE,
        Unannounced.listed(refusals),
        refusals.values().stream()
            .sorted()
            .distinct()
            .map(reason -> reason.fix(advertisements))
            .collect(Collectors.joining(", or ")));
  }

  private Optional<BgpRefusal> nodeRefusal(
      Node node, List<BgpAdvertisement> nodeAdvertisements, IpFamily family, Set<String> holding) {
    if (nodeAdvertisements.isEmpty()) {
      return Optional.of(BgpRefusal.NOT_SELECTED);
    } else if (!holding.isEmpty() && !holding.contains(node.name())) {
      return Optional.of(BgpRefusal.ON_ANOTHER_NODE);
    } else if (node.networkUnavailable()) {
      return Optional.of(BgpRefusal.NETWORK_UNAVAILABLE);
    } else if (!hasPeer(node, nodeAdvertisements, family)) {
      return Optional.of(BgpRefusal.NO_PEER);
    }
    return Optional.empty();
  }

  private boolean hasPeer(Node node, List<BgpAdvertisement> nodeAdvertisements, IpFamily family) {
    return peersOf(node).stream()
        .filter(peer -> peer.carries(family))
        .anyMatch(
            peer ->
                nodeAdvertisements.stream()
                    .anyMatch(ad -> ad.peers().isEmpty() || ad.peers().contains(peer.name())));
  }

  private Optional<Unannounced> unserved(SortedSet<String> announcing, IpFamily family) {
    List<String> eligible = announcing.stream().filter(routers::runsOn).toList();
    return !eligible.isEmpty() && eligible.stream().allMatch(node -> health.fails(node, family))
        ? health.lastResort(eligible.get(0), family)
        : Optional.empty();
  }

  /**
   * Returns a reason that describes the first session that is down, if none of the BGP sessions
   * over which the routes should be advertised is established. Returns empty if at least one is.
   */
  private Optional<Unannounced> withoutSession(List<Offer> offers, IpFamily family) {
    List<String> reasons = new ArrayList<>();
    for (Offer offer : offers) {
      for (String node : offer.nodes().stream().filter(routers::runsOn).toList()) {
        for (String peer : receivers(offer, node, family)) {
          Optional<String> why = routers.whyDown(node, peer);
          if (why.isEmpty()) {
            return Optional.empty();
          }
          reasons.add(
              "no established BGP session carries it; the session of node "
                  + node
                  + " with BGPPeer "
                  + peer
                  + " is down: "
                  + why.get());
        }
      }
    }
    return reasons.stream().findFirst().map(why -> new Unannounced(Cause.NO_SESSION, why));
  }

  private List<String> receivers(Offer offer, String node, IpFamily family) {
    return peersOf(nodes.get(node)).stream()
        .filter(peer -> peer.carries(family))
        .map(BgpPeer::name)
        .filter(name -> offer.peers().isEmpty() || offer.peers().contains(name))
        .toList();
  }

  private List<BgpPeer> peersOf(Node node) {
    return peersByNode.computeIfAbsent(
        node.name(),
        name -> peers.stream().filter(peer -> matches(peer.nodeSelectors(), node)).toList());
  }

  /**
   * Returns the order in which nodes are preferred for advertising an address. From the most to the
   * least important, a node should pass its health checks, have kube-proxy's rules for the address,
   * have a good {@link NodeRank}, and have a ready pod if the traffic policy is Local. A node with
   * only terminating pods ranks lower because new connections to it would soon break.
   */
  private Comparator<String> rank(IpFamily family, Optional<Pods> local, Set<String> withoutRules) {
    return Comparator.comparing((String node) -> health.fails(node, family))
        .thenComparing(withoutRules::contains)
        .thenComparing(this::nodeRank, NodeRank.BEST_FIRST)
        .thenComparing(node -> local.filter(pods -> !pods.ready().contains(node)).isPresent());
  }

  /**
   * Returns the nodes that rank at least as high as the best node that runs FRR. A node without FRR
   * cannot advertise anything, so it must not displace a lower-ranked node that can. It is still
   * included, so that its routes are ready if FRR starts there.
   */
  private SortedSet<String> best(Set<String> eligible, Comparator<String> rank) {
    SortedSet<String> best = new TreeSet<>(eligible);
    best.removeIf(node -> settings.honourExcludeStrictly() && isExcluded(node));
    best.stream()
        .min(Comparator.comparing((String node) -> !routers.runsOn(node)).thenComparing(rank))
        .ifPresent(first -> best.removeIf(node -> rank.compare(node, first) > 0));
    return best;
  }

  private NodeRank nodeRank(String node) {
    return nodeRanks.computeIfAbsent(node, name -> NodeRank.forBgp(nodes.get(name), settings));
  }

  private boolean isExcluded(String node) {
    return nodeRank(node).isExcluded();
  }

  private static List<Offer> offers(
      List<BgpAdvertisement> matching,
      IpFamily family,
      Map<String, List<BgpAdvertisement>> eligible,
      SortedSet<String> announcing) {
    List<Offer> offers = new ArrayList<>();
    for (BgpAdvertisement ad : matching) {
      SortedSet<String> selected =
          announcing.stream()
              .filter(node -> eligible.get(node).contains(ad))
              .collect(Collectors.toCollection(TreeSet::new));
      if (!selected.isEmpty()) {
        offers.add(
            new Offer(
                ad.aggregationLength(family),
                ad.localPref(),
                ad.communities(),
                ad.peers(),
                selected,
                ad.asPathPrepend()));
      }
    }
    return List.copyOf(offers);
  }

  private static boolean selects(BgpAdvertisement advertisement, Node node) {
    return matches(advertisement.nodeSelectors(), node);
  }

  static boolean matches(List<LabelSelector> selectors, Node node) {
    return selectors.isEmpty() || LabelSelector.anyMatches(selectors, node.labels());
  }
}
