package io.herald.lab.bgp;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import io.herald.lab.router.BgpRouter;
import io.herald.lab.router.Frr;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A lab with FRR on each node and two routers. The first router runs FRR, with an address outside
 * the nodes' subnets. The second is adjacent to the nodes and runs BIRD. The client reaches the
 * pools' networks through the first router.
 */
public final class RoutedLab implements AutoCloseable {

  /**
   * The network of the Services' IPv4 addresses. It is not on any LAN, so it is reachable only
   * through a route.
   */
  public static final String NETWORK4 = "10.99.0.0/24";

  /** The network of the Services' IPv6 addresses. */
  public static final String NETWORK6 = "fd99::/64";

  private static final String CONFIGURATION =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: routed, namespace: herald-system}
      spec: {addresses: [10.99.0.1-10.99.0.254, "fd99::1-fd99::ffff"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: routed, namespace: herald-system}
      spec: {ipAddressPools: [routed]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BFDProfile
      metadata: {name: fast, namespace: herald-system}
      spec: {receiveInterval: 100, transmitInterval: 100, detectMultiplier: 3}
      """;

  private static final String PEER =
      """
      ---
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: %s, namespace: herald-system}
      spec:
        myASN: %d
        peerASN: %d
        peerAddress: "%s"
        bfdProfile: fast
        enableGracefulRestart: true
        connectTime: 1s
        ebgpMultiHop: %s
      """;

  private final Lab lab;
  private final BgpRouter frr;
  private final BgpRouter bird;

  private RoutedLab(Lab lab) {
    this.lab = lab;
    bird = lab.plugRouter("bird", 2, BgpRouter::bird, NETWORK4, NETWORK6);
    frr = lab.plugRouter("frr", 1, BgpRouter::distantFrr, NETWORK4, NETWORK6);
    for (var node : lab.nodes()) {
      leadToRouter(node);
      node.onBoot(() -> leadToRouter(node));
    }
    var near = bird.host().addresses();
    lab.api()
        .applyYaml(
            CONFIGURATION
                + peer("frr4", BgpRouter.LOOPBACK4, true)
                + peer("frr6", BgpRouter.LOOPBACK6, true)
                + peer("bird4", near.ipv4(), false)
                + peer("bird6", near.ipv6(), false));
  }

  private void leadToRouter(Node node) {
    frr.leads(node.host(), BgpRouter.LOOPBACK4, BgpRouter.LOOPBACK6);
  }

  private static String peer(String name, String address, boolean distant) {
    return PEER.formatted(name, BgpRouter.NODES_ASN, BgpRouter.ASN, address, distant);
  }

  /** Starts a fully configured lab. The BGP sessions may not be established yet. */
  public static RoutedLab start(LabOptions options) {
    var lab = Lab.start(options.withFrr());
    try {
      return new RoutedLab(lab);
    } catch (RuntimeException e) {
      lab.close();
      throw e;
    }
  }

  public Lab lab() {
    return lab;
  }

  /** The BGP configuration of a node's FRR. */
  public String configuration(Node node) {
    return Frr.ask(
        node.host(), lab.folder().resolve("frr").resolve(node.name()), "show running-config");
  }

  /** The router that runs FRR. The client's traffic passes through it. */
  public BgpRouter frr() {
    return frr;
  }

  public BgpRouter bird() {
    return bird;
  }

  /**
   * Waits until a router forwards an address to exactly these nodes.
   *
   * @return when that was observed, as {@link System#nanoTime()}
   */
  public long awaitNextHops(
      BgpRouter router, String address, Collection<Node> nodes, Duration limit) {
    boolean ipv6 = address.indexOf(':') >= 0;
    var wanted = nodes.stream().map(Node::name).collect(Collectors.toSet());
    return router.awaitNextHops(
        router.host().name() + " to forward " + address + " to " + nodes,
        address + (ipv6 ? "/128" : "/32"),
        nextHops -> names(nextHops).equals(wanted),
        limit);
  }

  /**
   * Waits until BFD monitors every session, which takes a few seconds. If a node fails earlier, the
   * routers notice only after the hold time.
   */
  public void awaitBfd(Duration limit) {
    for (var node : lab.nodes()) {
      Lab.poll(
          "BFD to watch the sessions of " + node,
          limit,
          () ->
              Optional.of(SpeakerExpectations.ask(node, "/herald/bgp"))
                  .filter(text -> !text.isBlank())
                  .map(text -> Json.read(text).path("sessions"))
                  .filter(sessions -> !sessions.isEmpty())
                  .filter(RoutedLab::isWatched));
    }
  }

  private static boolean isWatched(JsonNode sessions) {
    for (var session : sessions) {
      if (!session.path("bfd").asBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Replaces node addresses with node names, and leaves other addresses unchanged. */
  private Set<String> names(Set<String> nextHops) {
    var names = new HashMap<String, String>();
    for (var node : lab.nodes()) {
      var addresses = node.host().addresses();
      names.put(addresses.ipv4(), node.name());
      names.put(addresses.ipv6(), node.name());
      names.put(addresses.linkLocal(), node.name());
    }
    return nextHops.stream().map(hop -> names.getOrDefault(hop, hop)).collect(Collectors.toSet());
  }

  /** Waits until a router forwards an address to exactly the given nodes of the lab. */
  public long awaitNextHops(BgpRouter router, String address, Duration limit, Node... nodes) {
    return awaitNextHops(router, address, List.copyOf(Arrays.asList(nodes)), limit);
  }

  @Override
  public void close() {
    lab.close();
  }
}
