package io.herald.bgp;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication.Password;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Routing configurations for a node, keyed by the name of the golden file that has them in FRR
 * syntax.
 */
final class RoutingCases {

  static final Map<String, NodeRouting> ALL = new LinkedHashMap<>();

  static {
    add("plain", List.of(Peers.at("tor", "10.0.0.1").peer()), route("192.0.2.1/32", 0, "", "tor"));
    add(
        "as-numbers",
        List.of(
            Peers.at("external", "10.0.0.1")
                .with(peer -> peer.remoteAs = RemoteAs.Dynamic.EXTERNAL)
                .peer(),
            Peers.at("internal", "10.0.0.2")
                .with(peer -> peer.remoteAs = RemoteAs.Dynamic.INTERNAL)
                .peer(),
            Peers.at("large", "10.0.0.3")
                .with(peer -> peer.remoteAs = new RemoteAs.Fixed(4294967295L))
                .peer(),
            Peers.at("local", "10.0.0.4").with(peer -> peer.localAsn = Optional.of(64999L)).peer()),
        route("192.0.2.1/32", 200, "", "external internal large local"));
    add(
        "families",
        List.of(
            Peers.at("four", "10.0.0.1").peer(),
            Peers.at("six", "2001:db8::1").peer(),
            Peers.at("both", "2001:db8::2").with(peer -> peer.dualStack = true).peer(),
            Peers.through("unnumbered", "eth1")
                .with(peer -> peer.remoteAs = RemoteAs.Dynamic.EXTERNAL)
                .peer()),
        route("192.0.2.0/24", 0, "", "four six both unnumbered"),
        route("2001:db8:1::/64", 0, "", "four six both unnumbered"));
    add(
        "settings",
        List.of(
            Peers.at("all", "10.0.0.1")
                .with(peer -> peer.ebgpMultiHop = true)
                .with(peer -> peer.port = 1179)
                .with(peer -> peer.holdTime = Optional.of(Duration.ofSeconds(9)))
                .with(peer -> peer.keepaliveTime = Optional.of(Duration.ofSeconds(3)))
                .with(peer -> peer.connectTime = Optional.of(Duration.ofSeconds(5)))
                .with(peer -> peer.sourceAddress = Optional.of(IpAddress.parse("10.0.0.9")))
                .with(peer -> peer.routerId = Optional.of(IpAddress.parse("10.0.0.10")))
                .with(peer -> peer.authentication = Optional.of(new Password("a\\b\"c!#?")))
                .with(peer -> peer.gracefulRestart = true)
                .peer()));
    add(
        "vrfs",
        List.of(
            Peers.at("default", "10.0.0.1").peer(),
            Peers.at("blue", "10.0.0.1")
                .with(peer -> peer.vrf = "blue")
                .with(peer -> peer.routerId = Optional.of(IpAddress.parse("10.0.0.10")))
                .peer(),
            Peers.at("red", "10.0.0.1")
                .with(peer -> peer.vrf = "red")
                .with(peer -> peer.myAsn = 64513)
                .peer()),
        route("192.0.2.1/32", 0, "", "default red"),
        route("192.0.2.2/32", 0, "", "blue"));
    add(
        "attributes",
        List.of(
            Peers.at("a", "10.0.0.1").peer(),
            Peers.at("b", "10.0.0.2")
                .with(peer -> peer.remoteAs = RemoteAs.Dynamic.INTERNAL)
                .peer()),
        route("192.0.2.1/32", 150, "65000:9 65000:10 large:65000:1:2", "a b"),
        route("192.0.2.2/32", 0, "65000:1", "a"),
        route("192.0.2.2/32", 0, "65000:2", "b"),
        route("192.0.2.3/32", 0, "65000:1", "a"),
        route("192.0.2.3/32", 0, "65000:2", "b"),
        route("192.0.2.4/32", 0, "", "a"));
    ALL.put(
        "bfd",
        new NodeRouting(
            List.of(
                Peers.at("a", "10.0.0.1")
                    .with(peer -> peer.bfdProfile = Optional.of("full"))
                    .peer(),
                Peers.at("b", "10.0.0.2")
                    .with(peer -> peer.bfdProfile = Optional.of("default"))
                    .peer()),
            List.of(
                new BfdProfile(
                    "full",
                    Optional.of(100),
                    Optional.of(120),
                    Optional.of(5),
                    Optional.of(60),
                    true,
                    true,
                    Optional.of(200)),
                profile("default"),
                profile("unused")),
            List.of(),
            ""));
    ALL.put(
        "extra",
        new NodeRouting(
            List.of(Peers.at("tor", "10.0.0.1").peer()),
            List.of(),
            List.of(),
            """
            router bgp 64512
              neighbor 10.0.0.1 ttl-security hops 1
              address-family ipv4 unicast
                neighbor 10.0.0.1 maximum-prefix 10
              exit-address-family
            !
            ip prefix-list mine seq 5 permit 198.51.100.0/24
            route-map mine permit 10
              match ip address prefix-list mine
            """));
  }

  private RoutingCases() {}

  private static void add(String name, List<BgpPeer> peers, Route... routes) {
    ALL.put(name, new NodeRouting(peers, List.of(), List.of(routes), ""));
  }

  static BfdProfile profile(String name) {
    return new BfdProfile(
        name,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        Optional.empty());
  }

  /** A route; communities and peers are separated by spaces. */
  static Route route(String prefix, long localPref, String communities, String peers) {
    return new Route(
        Cidr.parse(prefix),
        localPref,
        Arrays.stream(communities.split(" "))
            .flatMap(text -> BgpCommunity.tryParse(text).stream())
            .collect(Collectors.toSet()),
        Set.of(peers.split(" ")),
        0);
  }
}
