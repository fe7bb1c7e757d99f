package io.herald.bgp;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer.Authentication.Password;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The objects of a {@link Rack}, as an operator edits them at random. */
final class RandomEdits {
  /** Each line lists alternatives, and may also be absent. A semicolon stands for a line break. */
  private static final String DEFINITIONS =
      """
      ip prefix-list offices seq 5 permit 172.16.1.0/24|ip prefix-list offices seq 5 permit 172.16.2.0/23 le 24
      ip prefix-list offices seq 9 permit 172.16.3.0/24|ip prefix-list offices seq 2 deny 172.16.3.0/24
      ip prefix-list plain deny 172.16.1.0/24|ip prefix-list plain deny 172.16.2.0/24
      ip prefix-list plain permit 172.16.0.0/16 le 24|ip prefix-list plain permit any
      bgp community-list standard tags permit 65000:1|bgp community-list standard tags permit 65535:65281
      route-map 10.7.0.2-in permit 20; match ip address prefix-list offices|route-map 10.7.0.2-in permit 20; match ip address prefix-list plain; set weight 7|route-map 10.7.0.2-in deny 20
      route-map standby permit 10; set metric 50|route-map standby permit 10; set metric 60; set as-path prepend 64999|route-map standby permit 10; set community 65535:65281
      bfd; profile slow;  receive-interval 900;  detect-multiplier 30|bfd; profile slow;  detect-multiplier 40
      router bgp 64999 vrf red; bgp log-neighbor-changes
      end;no such command
      """;

  private static final String SETTINGS =
      """
      bgp graceful-restart restart-time 10|bgp graceful-restart restart-time 20|bgp graceful-restart restart-time 120
      bgp graceful-restart restart-time 30
      bgp log-neighbor-changes|no bgp log-neighbor-changes
      bgp fast-external-failover|no bgp fast-external-failover
      bgp ebgp-requires-policy|no bgp ebgp-requires-policy
      bgp router-id 10.9.9.9|no bgp network import-check
      neighbor 10.7.0.2 timers 20 60|neighbor 10.7.0.2 timers connect 3|neighbor 10.7.0.2 solo
      neighbor 10.7.0.2 bfd|neighbor 10.7.0.2 bfd profile slow|neighbor 10.7.0.2 bfd check-control-plane-failure
      neighbor 10.7.0.9 ttl-security hops 1|neighbor 10.7.0.9 ttl-security hops 2|neighbor 10.7.0.9 password extra
      neighbor 10.7.0.8 remote-as 65008|neighbor 10.7.0.8 remote-as 65009; neighbor 10.7.0.8 passive
      """;

  private static final String IPV4 =
      """
      neighbor 10.7.0.2 allowas-in 1|neighbor 10.7.0.2 allowas-in 2|neighbor 10.7.0.2 allowas-in 3
      neighbor 10.7.0.2 route-map standby out|neighbor 10.7.0.2 route-map standby in|no neighbor 10.7.0.2 send-community
      neighbor 10.7.0.2 maximum-prefix 50|neighbor 10.7.0.2 maximum-prefix 60 warning-only
      redistribute static metric 5|redistribute static route-map standby|maximum-paths 4
      """;

  private final Random random;
  private final Map<String, Integer> choices = new LinkedHashMap<>();

  RandomEdits(long seed) {
    random = new Random(seed);
    routing();
  }

  /** Changes a few fields, and returns the result. */
  NodeRouting next() {
    List<String> fields = List.copyOf(choices.keySet());
    for (int count = 1 + random.nextInt(8); count > 0; count--) {
      choices.remove(fields.get(random.nextInt(fields.size())));
    }
    return routing();
  }

  boolean restartsSpeaker() {
    return random.nextInt(3) == 0;
  }

  private <T> T pick(String field, List<T> values) {
    return values.get(choices.computeIfAbsent(field, unused -> random.nextInt(values.size())));
  }

  private <T> Optional<T> maybe(String field, List<T> values) {
    return pick(
        field,
        Stream.concat(Stream.of(Optional.<T>empty()), values.stream().map(Optional::of)).toList());
  }

  private boolean flag(String field) {
    return pick(field, List.of(false, true));
  }

  private NodeRouting routing() {
    long asn = pick("myASN", List.of(64512L, 64512L, 64513L));
    Peers external = peer("four", "10.7.0.2", asn);
    external.localAsn = maybe("localASN", List.of(64600L));
    external.routerId = maybe("routerID", List.of(IpAddress.parse("10.8.8.8")));
    Peers internal = peer("six", "fd07::2", asn);
    internal.remoteAs = RemoteAs.Dynamic.INTERNAL;
    Peers absent = peer("absent", "10.7.0.9", asn);
    absent.authentication = maybe("password", List.of(new Password("one"), new Password("two")));
    absent.ebgpMultiHop = flag("ebgpMultiHop");
    absent.port = pick("peerPort", List.of(179, 1179));
    List<Peers> all = List.of(external, internal, absent);
    List<Peers> peers =
        pick("peers", List.of(all, all, all, List.of(external), List.of(internal, absent)));
    List<Route> routes = new ArrayList<>();
    for (String prefix : List.of("192.0.2.1/32", "192.0.2.128/25", "2001:db8::1/128")) {
      long localPref = pick(prefix + " localPref", List.of(0L, 200L));
      String communities =
          pick(prefix + " communities", List.of("", "65000:1", "65535:65281 large:1:2:3"));
      String both = external.name + " " + internal.name;
      maybe(prefix, List.of(both, both, external.name))
          .ifPresent(
              names -> routes.add(RoutingCases.route(prefix, localPref, communities, names)));
    }
    String extras =
        lines(DEFINITIONS, "")
            + "router bgp "
            + asn
            + "\n"
            + lines(SETTINGS, " ")
            + " address-family ipv4 unicast\n"
            + lines(IPV4, "  ");
    return new NodeRouting(
        peers.stream().map(Peers::peer).toList(),
        List.of(profile("calm"), profile("quick")),
        routes,
        pick("bgpextras", List.of(extras, extras, extras, extras, "")));
  }

  private Peers peer(String name, String address, long asn) {
    Peers peer = Peers.at(pick(name, List.of(name, name + "-renamed")), address);
    peer.myAsn = asn;
    peer.holdTime = maybe(name + " holdTime", List.of(Duration.ofSeconds(180)));
    peer.connectTime = Optional.of(Duration.ofSeconds(pick(name + " connectTime", List.of(1, 2))));
    peer.bfdProfile = maybe(name + " bfdProfile", List.of("calm", "quick"));
    peer.gracefulRestart = flag(name + " enableGracefulRestart");
    peer.dualStack = flag(name + " dualStackAddressFamily");
    return peer;
  }

  private BfdProfile profile(String name) {
    return new BfdProfile(
        name,
        maybe(name + " receiveInterval", List.of(500, 700)),
        Optional.empty(),
        Optional.of(20),
        Optional.empty(),
        false,
        flag(name + " passiveMode"),
        Optional.empty());
  }

  private String lines(String alternatives, String indent) {
    return alternatives
        .lines()
        .flatMap(line -> maybe(line, List.of(line.split("\\|", -1))).stream())
        .map(line -> indent + line.replace(';', '\n') + "\n")
        .collect(Collectors.joining());
  }
}
