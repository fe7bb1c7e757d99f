package io.herald.cluster.spread;

import io.herald.cluster.RealCluster;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Additional client addresses. The nodes reach them through a router whose MTU toward them is
 * small. Each address is used once, so that no pod knows its path MTU yet.
 */
final class FarClients {
  static final int MTU = 1280;

  private static final String NETWORK4 = "10.77.0.0/16";
  private static final String NETWORK6 = "fd00:77::/64";

  private final RealCluster cluster;
  private final Host router;
  private final AtomicInteger used = new AtomicInteger();

  FarClients(RealCluster cluster) {
    this.cluster = cluster;
    var client = cluster.clientHost();
    client.namespace().sysctl("ipv6/ip_nonlocal_bind", "1");
    client
        .namespace()
        .ip("route add local " + NETWORK4 + " dev lo", "route add local " + NETWORK6 + " dev lo");
    router = cluster.lan().plug("narrow", cluster.addresses().otherHost());
    router
        .namespace()
        .sysctl(
            "ipv4/ip_forward",
            "1",
            "ipv6/conf/all/forwarding",
            "1",
            "ipv4/conf/all/send_redirects",
            "0",
            "ipv4/conf/eth0/send_redirects",
            "0");
    route(router, client, " mtu lock " + MTU);
  }

  /** Gives the nodes their routes, which a reboot removes. */
  void routeFromNodes() {
    cluster.nodes().forEach(node -> route(node.host(), router, ""));
  }

  private static void route(Host from, Host via, String options) {
    from.namespace()
        .ip(
            "route replace " + NETWORK4 + " via " + via.addresses().ipv4() + options,
            "route replace " + NETWORK6 + " via " + via.addresses().ipv6() + options);
  }

  /** An unused address of the target's IP family. */
  InetSocketAddress next(Target target) {
    int number = used.incrementAndGet();
    var address =
        target.ipv6() ? "fd00:77::" + number : "10.77." + number / 256 + "." + number % 256;
    return new InetSocketAddress(Addresses.parse(address), 0);
  }

  /** Whether the router has answered packets of both IP families with "too big". */
  boolean hasRefusedLargePackets() {
    // nstat leaves out counters that are zero.
    var counters = router.namespace().run("nstat", "-as").orThrow("nstat");
    return counters.contains("IpFragFails") && counters.contains("Icmp6OutPktTooBigs");
  }
}
