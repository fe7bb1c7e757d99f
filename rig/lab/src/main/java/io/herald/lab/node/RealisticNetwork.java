package io.herald.lab.node;

import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.Lan;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The devices and addresses that other software puts on real nodes, and that Herald must not
 * mistake for a node's own: a VXLAN device, a private bridge, an address that all nodes share, and
 * a floating address. Thread-safe.
 */
public final class RealisticNetwork {
  private static final String ADD_VXLAN =
      "link add name cilium_vxlan up type vxlan external dstport 8472";

  /** The bridge of a Docker Compose project. */
  private static final String BRIDGE = "br-5f2c81d0a3e7";

  private static final String BRIDGE_PORT = "veth5f2c81d";
  private static final String CONTAINER_PORT = "veth0a3e7b4";

  /** OVN-Kubernetes gives this address to the LAN interface of every node. */
  private static final String SHARED_ADDRESS = "169.254.0.2/17 dev " + Lan.INTERFACE;

  private static final List<String> ADD =
      List.of(
          "link add name " + BRIDGE + " up type bridge",
          // A port gives the bridge its carrier. The other end represents a container, so it must
          // not answer for the node's addresses.
          "link add name " + BRIDGE_PORT + " type veth peer name " + CONTAINER_PORT,
          "link set dev " + CONTAINER_PORT + " arp off up",
          "link set dev " + BRIDGE_PORT + " master " + BRIDGE + " up",
          "addr add 172.18.0.1/16 brd + dev " + BRIDGE,
          "addr replace " + SHARED_ADDRESS);

  private final List<Node> nodes;
  private final List<String> commands;
  private final String floating4;
  private final String floating6;
  private @Nullable Node holder;

  private RealisticNetwork(List<Node> nodes, HostAddresses floating, List<String> commands) {
    this.commands = commands;
    this.nodes = List.copyOf(nodes);
    floating4 = floating.ipv4() + "/32 dev " + Lan.INTERFACE;
    floating6 = floating.ipv6() + "/128 dev " + Lan.INTERFACE;
  }

  /**
   * Adds everything to nodes that have booted, now and after each power-on.
   *
   * @param floating the addresses that one node has at a time, as with kube-vip or keepalived
   */
  public static void install(List<Node> nodes, HostAddresses floating) {
    install(nodes, floating, Stream.concat(Stream.of(ADD_VXLAN), ADD.stream()).toList());
  }

  /** Like {@link #install}, for nodes on which the real Cilium creates its own devices. */
  public static void installWithoutVxlan(List<Node> nodes, HostAddresses floating) {
    install(nodes, floating, ADD);
  }

  private static void install(List<Node> nodes, HostAddresses floating, List<String> commands) {
    var network = new RealisticNetwork(nodes, floating, commands);
    network.addToAll();
    for (var node : nodes) {
      node.onBoot(() -> network.booted(node));
      node.onPowerOff(() -> network.lostPower(node));
    }
  }

  private synchronized void addToAll() {
    powered().parallelStream().forEach(node -> node.namespace().ip(commands));
    assignFloatingAddress();
  }

  private synchronized void booted(Node node) {
    node.namespace().ip(commands);
    assignFloatingAddress();
  }

  /** The address moves at once, so that it already answers when the dead node is probed. */
  private synchronized void lostPower(Node node) {
    if (node == holder) {
      holder = null;
      assignFloatingAddress();
    }
  }

  private void assignFloatingAddress() {
    var candidates = powered();
    if (holder == null && !candidates.isEmpty()) {
      holder = candidates.get(0);
      // As with kube-vip, the IPv6 address is deprecated so that it is never chosen as a source.
      holder
          .namespace()
          .ip("addr replace " + floating4, "addr replace " + floating6 + " nodad preferred_lft 0");
    }
  }

  private List<Node> powered() {
    return nodes.stream().filter(node -> node.host().powered()).toList();
  }
}
