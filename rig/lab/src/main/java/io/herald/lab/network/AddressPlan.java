package io.herald.lab.network;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * The address assignment on the lab's LAN. Host number 1 is the router (the switch itself), 2 the
 * API server, 3 the client, 4 another host, 6 to 9 the BGP routers, 10 the floating address, and 11
 * onwards the nodes. The same number appears in the IPv4 address, in the IPv6 address (with its
 * digits read as hexadecimal, so that {@code 192.168.1.11} corresponds to {@code fd00:…::11}) and
 * in the MAC address ({@code 02:00:00:00:00:11}).
 *
 * <p>The pods of node number N are in {@code 10.244.N.0/24} and {@code fd00:10:244:N::/64}, as with
 * kubeadm and its usual pod network.
 */
public final class AddressPlan {
  private static final int ROUTER = 1;
  private static final int API_SERVER = 2;
  private static final int CLIENT = 3;
  private static final int OTHER_HOST = 4;
  private static final int OBSERVER = 5;
  private static final int FIRST_BGP_ROUTER = 6;
  private static final int FLOATING = 10;
  private static final int FIRST_NODE = 11;

  private final InetAddress base4;
  private final int prefix4;
  private final InetAddress base6;
  private final int prefix6;
  private final int segment;

  private AddressPlan(InetAddress base4, int prefix4, InetAddress base6, int prefix6, int segment) {
    this.segment = segment;
    this.base4 = base4;
    this.prefix4 = prefix4;
    this.base6 = base6;
    this.prefix6 = prefix6;
  }

  /**
   * @param subnet4 the LAN's IPv4 network, such as {@code 192.168.1.0/24}; the prefix length is at
   *     most 24
   * @param subnet6 the LAN's IPv6 network, such as {@code fd00:192:168:1::/64}; the prefix length
   *     is at most 112
   * @throws LabException if either is not such a network
   */
  public static AddressPlan of(String subnet4, String subnet6) {
    int prefix4 = prefixLength(subnet4, 24);
    int prefix6 = prefixLength(subnet6, 112);
    return new AddressPlan(network(subnet4, 4), prefix4, network(subnet6, 16), prefix6, 0);
  }

  /**
   * The plan of the separate cluster network, with the same host numbers but different MAC
   * addresses.
   */
  public static AddressPlan clusterNetwork() {
    return new AddressPlan(
        Addresses.parse("10.20.0.0"), 24, Addresses.parse("fd00:10:20::"), 64, 1);
  }

  /** The router. It is every host's default gateway and forwards nothing. */
  public HostAddresses router() {
    return host(ROUTER);
  }

  public HostAddresses apiServer() {
    return host(API_SERVER);
  }

  public HostAddresses client() {
    return host(CLIENT);
  }

  /** A host outside the cluster, which tests use to cause address conflicts. */
  public HostAddresses otherHost() {
    return host(OTHER_HOST);
  }

  /** A host that exists only in the frames which the client's stopwatch sends. */
  public HostAddresses observer() {
    return host(OBSERVER);
  }

  /** The addresses that move between the nodes. They are lower than those of every node. */
  public HostAddresses floating() {
    return host(FLOATING);
  }

  /**
   * A router that speaks BGP with the nodes.
   *
   * @param number from 1 to 4
   */
  public HostAddresses bgpRouter(int number) {
    if (number < 1 || number > FLOATING - FIRST_BGP_ROUTER) {
      throw new LabException("a lab has at most 4 routers, not " + number);
    }
    return host(FIRST_BGP_ROUTER + number - 1);
  }

  /**
   * A node.
   *
   * @param number from 1 to 189
   */
  public HostAddresses node(int number) {
    if (number < 1 || number > 199 - FIRST_NODE + 1) {
      throw new LabException("a lab has at most 189 nodes, not " + number);
    }
    return host(FIRST_NODE + number - 1);
  }

  /** The addresses of pod number {@code pod} on the given node. Both numbers start at 1. */
  public static PodAddresses pod(int node, int pod) {
    return new PodAddresses(
        "10.244." + node + "." + (pod + 1), "fd00:10:244:" + node + "::" + (pod + 1));
  }

  public static PodAddresses podNetwork(int node) {
    return new PodAddresses("10.244." + node + ".0/24", "fd00:10:244:" + node + "::/64");
  }

  private HostAddresses host(int number) {
    return new HostAddresses(
        plus(base4, number),
        prefix4,
        plus(base6, Integer.parseInt(Integer.toString(number), 16)),
        prefix6,
        mac(number));
  }

  private String mac(int number) {
    return String.format("02:00:00:%02d:%02d:%02d", segment, number / 100, number % 100);
  }

  private static String plus(InetAddress base, int offset) {
    var sum = new BigInteger(1, base.getAddress()).add(BigInteger.valueOf(offset)).toByteArray();
    var bytes = new byte[base.getAddress().length];
    int length = Math.min(sum.length, bytes.length);
    System.arraycopy(sum, sum.length - length, bytes, bytes.length - length, length);
    return Addresses.text(bytes);
  }

  private static int prefixLength(String subnet, int longest) {
    int slash = subnet.indexOf('/');
    try {
      int length = Integer.parseInt(subnet.substring(slash + 1));
      if (slash > 0 && length >= 8 && length <= longest) {
        return length;
      }
    } catch (NumberFormatException e) {
      // The error is reported below.
    }
    throw new LabException(
        "subnet " + subnet + ": must be ADDRESS/LENGTH with a length from 8 to " + longest);
  }

  private static InetAddress network(String subnet, int bytes) {
    var text = subnet.substring(0, subnet.indexOf('/'));
    int prefix = Integer.parseInt(subnet.substring(subnet.indexOf('/') + 1));
    var address = Addresses.parse(text).getAddress();
    if (address.length != bytes) {
      throw new LabException("subnet " + subnet + ": is of the other address family");
    }
    int hostBits = bytes * 8 - prefix;
    var base = new BigInteger(1, address).shiftRight(hostBits).shiftLeft(hostBits);
    if (!base.equals(new BigInteger(1, address))) {
      throw new LabException("subnet " + subnet + ": has bits set after its prefix");
    }
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new LabException("subnet " + subnet, e);
    }
  }
}
