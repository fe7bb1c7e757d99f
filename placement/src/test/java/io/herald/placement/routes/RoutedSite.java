package io.herald.placement.routes;

import static io.herald.model.testing.Peers.peer;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Route;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.owners.PlacementSettings;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A cluster whose nodes speak BGP, for tests; Services have an endpoint on every node. */
final class RoutedSite {

  final Map<String, Node> nodes = new TreeMap<>();
  final Map<ServiceKey, Service> services = new HashMap<>();
  final Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
  final Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
  List<AddressPool> pools = List.of(Pools.pool("p", "192.168.1.0/24", "fd01::/64"));
  List<BgpPeer> peers = List.of(peer("tor", "10.0.0.1"), peer("tor6", "fd00::1"));
  List<BgpAdvertisement> advertisements = List.of();
  Optional<Set<String>> routers = Optional.empty();
  PlacementSettings settings = new PlacementSettings(false, false, 6, "a");

  static RoutedSite with(String... names) {
    RoutedSite site = new RoutedSite();
    Arrays.stream(names).forEach(name -> site.node(name, Map.of()));
    return site;
  }

  RoutedSite node(String name, Map<String, String> labels) {
    return node(new Node(name, labels, false, false, Set.of()));
  }

  RoutedSite node(Node node) {
    nodes.put(node.name(), node);
    return this;
  }

  RoutedSite service(ServiceBuilder builder, String... addresses) {
    Service service = builder.build();
    services.put(service.key(), service);
    held.put(service.key(), ServiceBuilder.addresses(addresses));
    endpoints.computeIfAbsent(
        service.key(), unused -> new Endpoints(true, new TreeSet<>(nodes.keySet())));
    return this;
  }

  RoutedSite servingOn(String service, String... names) {
    endpoints.put(
        new ServiceKey("default", service),
        new Endpoints(names.length > 0, new TreeSet<>(List.of(names))));
    return this;
  }

  /** Sets pods that serve on these nodes, and accept new connections on one of them or on none. */
  RoutedSite endingOn(String service, Set<String> serving, Set<String> ready) {
    endpoints.put(
        new ServiceKey("default", service),
        new Endpoints(true, new TreeSet<>(serving), new TreeSet<>(ready)));
    return this;
  }

  RoutedSite advertise(Ad... ads) {
    advertisements = Arrays.stream(ads).map(Ad::build).toList();
    return this;
  }

  RoutedSite peers(BgpPeer... values) {
    peers = List.of(values);
    return this;
  }

  ClusterSnapshot snapshot() {
    return new ClusterSnapshot(
        services,
        endpoints,
        nodes,
        Map.of(),
        Optional.of(
            new Configuration(
                pools,
                List.of(),
                new BgpConfiguration(peers, advertisements, List.of(), Map.of(), Map.of()))),
        List.of(),
        PendingConfiguration.NONE);
  }

  RoutingResult decide() {
    return RoutingDecision.decide(snapshot(), held, routers, settings);
  }

  /**
   * Returns what a node advertises to its neighbors, as {@code prefix peers [localPref]
   * [communities]}.
   */
  List<String> routes(String node) {
    Neighbors neighbors = NeighborTable.of(snapshot(), new Passwords(), "");
    return new Routing(neighbors, decide().addresses())
        .of(node).routes().stream().map(RoutedSite::text).toList();
  }

  private static String text(Route route) {
    return route.prefix()
        + " "
        + route.peers().stream().sorted().collect(Collectors.joining(","))
        + (route.localPref() == 0 ? "" : " " + route.localPref())
        + route.communities().stream()
            .map(community -> " " + community)
            .sorted()
            .collect(Collectors.joining());
  }

  /** A builder for a BGPAdvertisement. */
  static final class Ad {
    private final String name;
    private int length = 32;
    private int length6 = 128;
    private long localPref;
    private Set<BgpCommunity> communities = Set.of();
    private Set<String> pools = Set.of();
    private List<LabelSelector> nodes = List.of();
    private Set<String> peers = Set.of();
    private List<LabelSelector> services = List.of();

    private Ad(String name) {
      this.name = name;
    }

    static Ad ad(String name) {
      return new Ad(name);
    }

    Ad length(int ipv4, int ipv6) {
      length = ipv4;
      length6 = ipv6;
      return this;
    }

    Ad localPref(long value) {
      localPref = value;
      return this;
    }

    Ad communities(String... values) {
      communities =
          Arrays.stream(values)
              .map(value -> BgpCommunity.tryParse(value).orElseThrow())
              .collect(Collectors.toSet());
      return this;
    }

    Ad pools(String... values) {
      pools = Set.of(values);
      return this;
    }

    Ad nodes(String label, String value) {
      nodes = List.of(Pools.selector(label, value));
      return this;
    }

    Ad peers(String... values) {
      peers = Set.of(values);
      return this;
    }

    Ad services(String label, String value) {
      services = List.of(Pools.selector(label, value));
      return this;
    }

    BgpAdvertisement build() {
      return new BgpAdvertisement(
          name,
          length,
          length6,
          localPref,
          communities,
          pools,
          List.of(),
          nodes,
          peers,
          services,
          0);
    }
  }
}
