package io.herald.placement.routes;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.Configuration;
import io.herald.model.config.PoolNetwork;
import io.herald.model.config.PoolsByAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.owners.Unannounced.Cause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides which nodes advertise each Service address over BGP, and with which attributes. It does
 * no I/O.
 *
 * <p>Unlike on layer 2, an address has no owner: all eligible nodes of the best rank advertise it
 * (see {@link AnnouncingNodes}). The result therefore depends only on the current state of the
 * cluster, and not on an earlier decision. Thousands of addresses share one {@link Offer}, which
 * lists the nodes, so neither the computation nor the replicated data grows with the number of
 * nodes times the number of Services.
 *
 * <p>A Service that no established session carries keeps its routes, but is reported as not
 * announced.
 */
public final class RoutingDecision {
  /**
   * The most nodes that the message about missing FRR names. A few are enough to show an operator
   * where to look.
   */
  private static final int MAX_NAMED_NODES = 3;

  private final ClusterSnapshot snapshot;
  private final PlacementSettings settings;
  private final Routers routers;
  private final PoolsByAddress pools;
  private final List<BgpAdvertisement> advertisements;
  private final AnnouncingNodes announcingNodes;
  private final Map<String, List<BgpAdvertisement>> byPool = new HashMap<>();
  private final List<RoutedAddress> routed = new ArrayList<>();
  private final Map<ServiceKey, Unannounced> unannounced = new HashMap<>();
  private final List<Event> warnings = new ArrayList<>();

  private RoutingDecision(
      ClusterSnapshot snapshot,
      Configuration configuration,
      Routers routers,
      PlacementSettings settings) {
    this.routers = routers;
    this.snapshot = snapshot;
    this.settings = settings;
    pools = new PoolsByAddress(configuration.pools());
    advertisements = configuration.bgp().advertisements();
    announcingNodes =
        new AnnouncingNodes(snapshot.nodes(), configuration.bgp().peers(), routers, settings);
  }

  /**
   * Returns the BGP routes for all Services, assuming that every BGP session is established. {@code
   * routers} has the names of the nodes that run FRR. If it is an empty Optional, all nodes are
   * assumed to.
   */
  public static RoutingResult decide(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      Optional<Set<String>> routers,
      PlacementSettings settings) {
    return decide(snapshot, held, new Routers(routers, Map.of()), settings);
  }

  /**
   * Returns the BGP routes for all Services, whose addresses are given in {@code held}. The result
   * is empty if there is no BGPAdvertisement.
   */
  public static RoutingResult decide(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      Routers routers,
      PlacementSettings settings) {
    Optional<Configuration> configuration =
        snapshot.configuration().filter(all -> !all.bgp().advertisements().isEmpty());
    if (configuration.isEmpty()) {
      return new RoutingResult(List.of(), Map.of(), List.of());
    }
    RoutingDecision decision =
        new RoutingDecision(snapshot, configuration.get(), routers, settings);
    new TreeMap<>(held)
        .forEach(
            (key, addresses) -> {
              Service service = snapshot.services().get(key);
              if (service != null) {
                addresses.forEach(address -> decision.decide(service, address));
              }
            });
    return new RoutingResult(decision.routed, decision.unannounced, decision.warnings);
  }

  private void decide(Service service, IpAddress address) {
    List<BgpAdvertisement> matching =
        pools.covering(address).map(this::covering).orElse(List.of()).stream()
            .filter(ad -> service.isSelectedBy(ad.serviceSelectors()))
            .toList();
    if (matching.isEmpty()) {
      return;
    }
    Endpoints endpoints = snapshot.endpointsOf(service.key());
    if (!endpoints.anyServing()) {
      refuse(service, Unannounced.withoutEndpoints(service, snapshot.endpointsOf(service.key())));
      return;
    }
    Optional<Endpoints> local =
        service.localTrafficOnly() ? Optional.of(endpoints) : Optional.empty();
    AnnouncingNodes.Result result = announcingNodes.of(matching, address, local);
    List<Offer> offers = narrowed(result.offers(), address);
    result.refusal().ifPresent(why -> refuse(service, why));
    result.unserved().ifPresent(why -> refuse(service, why.unservedAt(address)));
    if (!offers.isEmpty()) {
      routed.add(new RoutedAddress(address, service.key(), offers));
      if (offers.stream().noneMatch(offer -> offer.nodes().stream().anyMatch(routers::runsOn))) {
        refuse(service, withoutRouter(offers));
      }
    }
    result
        .conflict()
        .ifPresent(message -> warn(service, EventReason.CONFLICTING_ADVERTISEMENTS, message));
    if (result.excludedOnly()) {
      warn(service, EventReason.EXCLUDED_NODES_ONLY, excludedOnly(address));
    }
  }

  /**
   * Replaces an aggregated route by a host route (/32 or /128) if it could cover addresses of other
   * hosts. This concerns pools that take their addresses from the network, by DHCP or from its IPv6
   * prefix. Such a pool shares its subnet with other hosts, whose traffic must not be drawn to the
   * nodes.
   */
  private List<Offer> narrowed(List<Offer> offers, IpAddress address) {
    PoolNetwork network = pools.covering(address).orElseThrow().network();
    if (!network.isUsed()) {
      return offers;
    }
    IpFamily family = address.family();
    return offers.stream()
        .map(
            offer ->
                network.isTooWide(family, offer.prefixLength())
                    ? new Offer(
                        family.bits(),
                        offer.localPref(),
                        offer.communities(),
                        offer.peers(),
                        offer.nodes(),
                        offer.asPathPrepend())
                    : offer)
        .toList();
  }

  private static Unannounced withoutRouter(List<Offer> offers) {
    String nodes =
        offers.stream()
            .flatMap(offer -> offer.nodes().stream())
            .distinct()
            .limit(MAX_NAMED_NODES)
            .collect(Collectors.joining(", "));
    return new Unannounced(
        Cause.NO_ROUTER,
        "no node that may announce it has both FRR and a working speaker; check " + nodes);
  }

  private List<BgpAdvertisement> covering(AddressPool pool) {
    return byPool.computeIfAbsent(
        pool.name(), unused -> advertisements.stream().filter(ad -> ad.covers(pool)).toList());
  }

  /**
   * Records why the Service is not announced over BGP. If there are several reasons, for example
   * for different addresses, the first one is kept.
   */
  private void refuse(Service service, Unannounced why) {
    unannounced.putIfAbsent(service.key(), why);
  }

  private static String excludedOnly(IpAddress address) {
    return ("every node that could announce \"%s\" over BGP has the label %s; announcing anyway:"
            + " remove the label from a node, or set herald.services.honour-exclude-label-strictly"
            + " to have nobody announce")
        .formatted(address, Node.EXCLUDE_LABEL);
  }

  private void warn(Service service, EventReason reason, String message) {
    warnings.add(
        new Event(
            service.ref(), Event.Type.WARNING, reason, message, Event.SPEAKER, settings.node()));
  }
}
