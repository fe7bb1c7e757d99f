package io.herald.lab.router;

import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A router adjacent to the nodes. It accepts BGP sessions from all of them, over IPv4 and IPv6, and
 * forwards traffic along their routes. Tests read these routes from its kernel.
 */
public final class BgpRouter {

  /** The AS number of the nodes. */
  public static final long NODES_ASN = 64512;

  /** The AS number of the routers. */
  public static final long ASN = 64513;

  /** The IPv4 address on which a distant router accepts sessions. */
  public static final String LOOPBACK4 = "172.31.0.1";

  /** The IPv6 address on which a distant router accepts sessions. */
  public static final String LOOPBACK6 = "fd31::1";

  /** The interval for checking again, in case an event is missed. */
  private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

  private static final Pattern NEXT_HOP = Pattern.compile("via (?:inet6 )?([0-9a-f.:]+)");

  private final Host host;
  private final List<Daemon> daemons;
  private final RouteEvents events;

  private BgpRouter(Host host, List<Daemon> daemons) {
    this.host = host;
    this.daemons = daemons;
    host.namespace()
        .sysctl(
            "ipv4/ip_forward", "1",
            "ipv6/conf/all/forwarding", "1",
            "ipv4/conf/all/rp_filter", "0",
            "ipv4/conf/eth0/rp_filter", "0",
            "ipv4/conf/all/send_redirects", "0",
            "ipv4/conf/eth0/send_redirects", "0",
            // The hash includes the ports, so that a single client reaches every node.
            "ipv4/fib_multipath_hash_policy", "1",
            "ipv6/fib_multipath_hash_policy", "1");
    events = new RouteEvents(host.namespace());
    daemons.forEach(Daemon::start);
  }

  /** Creates a router that runs FRR. */
  public static BgpRouter frr(Host host, Path folder) {
    return frr(host, folder, "");
  }

  /** Creates an FRR router that accepts no session until it is configured with vtysh. */
  public static BgpRouter unconfiguredFrr(Host host, Path folder) {
    return new BgpRouter(host, daemons(host, folder, Frr.ofRouter(folder, "")));
  }

  /**
   * Creates an FRR router with sessions at {@link #LOOPBACK4} and {@link #LOOPBACK6}, which are
   * outside the nodes' subnets.
   */
  public static BgpRouter distantFrr(Host host, Path folder) {
    host.namespace().ip("addr add " + LOOPBACK4 + "/32 dev lo");
    host.namespace().ip("addr add " + LOOPBACK6 + "/128 dev lo");
    return frr(host, folder, " neighbor nodes ebgp-multihop\n");
  }

  private static BgpRouter frr(Host host, Path folder, String option) {
    var configuration =
        """
        router bgp %d
         bgp router-id %s
         no bgp ebgp-requires-policy
         no bgp default ipv4-unicast
         neighbor nodes peer-group
         neighbor nodes remote-as %d
         neighbor nodes bfd profile fast
        %s bgp listen range %s/%d peer-group nodes
         bgp listen range %s/%d peer-group nodes
         address-family ipv4 unicast
          neighbor nodes activate
         exit-address-family
         address-family ipv6 unicast
          neighbor nodes activate
         exit-address-family
        """
            .formatted(
                ASN,
                host.addresses().ipv4(),
                NODES_ASN,
                option,
                host.addresses().ipv4(),
                host.addresses().prefix4(),
                host.addresses().ipv6(),
                host.addresses().prefix6());
    return new BgpRouter(host, daemons(host, folder, Frr.ofRouter(folder, configuration)));
  }

  /** Creates a router that runs BIRD, to represent another vendor. */
  public static BgpRouter bird(Host host, Path folder) {
    var file = folder.resolve("bird.conf");
    var sessions =
        Set.of(
                host.addresses().ipv4() + "/" + host.addresses().prefix4(),
                host.addresses().ipv6() + "/" + host.addresses().prefix6())
            .stream()
            .map(range -> session(host, range))
            .collect(Collectors.joining());
    try {
      Files.createDirectories(folder);
      Files.writeString(
          file,
          """
          router id %s;
          protocol device { scan time 1; }
          protocol bfd { interface "eth0" { interval 100 ms; multiplier 3; }; }
          protocol kernel { merge paths on; ipv4 { export all; }; }
          protocol kernel { merge paths on; ipv6 { export all; }; }
          """
                  .formatted(host.addresses().ipv4())
              + sessions);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var control = folder.resolve("bird.ctl").toString();
    return new BgpRouter(
        host,
        daemons(
            host,
            folder,
            Map.of("bird", List.of("/usr/sbin/bird", "-f", "-c", file.toString(), "-s", control))));
  }

  /** Without the short error wait times, BIRD would reject a returning node for a minute. */
  private static String session(Host host, String range) {
    boolean ipv6 = range.indexOf(':') >= 0;
    return """
        protocol bgp nodes%s {
          local %s as %d;
          neighbor range %s as %d;
          dynamic name "node%s_";
          bfd on;
          error wait time 1, 3;
          error forget time 5;
          %s { import all; export none; };
        }
        """
        .formatted(
            ipv6 ? "6" : "4",
            ipv6 ? host.addresses().ipv6() : host.addresses().ipv4(),
            ASN,
            network(range, ipv6),
            NODES_ASN,
            ipv6 ? "6" : "4",
            ipv6 ? "ipv6" : "ipv4");
  }

  /** BIRD does not accept a prefix with host bits set. */
  private static String network(String range, boolean ipv6) {
    return ipv6 ? range.replaceFirst("::[^/]*", "::") : range.replaceFirst("\\.\\d+/", ".0/");
  }

  private static List<Daemon> daemons(Host host, Path folder, Map<String, List<String>> commands) {
    return commands.entrySet().stream()
        .map(
            entry ->
                new Daemon(
                    entry.getKey() + " on " + host.name(),
                    host::namespace,
                    entry.getValue(),
                    Map.of(),
                    folder.resolve(entry.getKey() + ".log")))
        .toList();
  }

  public Host host() {
    return host;
  }

  /** The router's daemons, so that callers can stop or kill them. */
  public List<Daemon> daemons() {
    return daemons;
  }

  /**
   * The next hops in the router's kernel for a prefix such as {@code 10.99.0.1}. The set is empty
   * if there is no route.
   */
  public Set<String> nextHops(String prefix) {
    var family = prefix.indexOf(':') < 0 ? "-4" : "-6";
    var routes = host.namespace().run("ip", family, "route", "show", "exact", prefix).output();
    var found = new TreeSet<String>();
    var matcher = NEXT_HOP.matcher(routes);
    while (matcher.find()) {
      found.add(matcher.group(1));
    }
    return found;
  }

  /** The number of route changes in the router's kernel. */
  public long routeChanges() {
    return events.count();
  }

  /**
   * Waits until the router's kernel forwards a prefix to the expected next hops.
   *
   * @param suits tests whether the next hops are the expected ones
   * @return when they were observed, as {@link System#nanoTime()}
   */
  public long awaitNextHops(
      String what, String prefix, Predicate<Set<String>> suits, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (true) {
      long known = events.count();
      if (suits.test(nextHops(prefix))) {
        return System.nanoTime();
      }
      if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
        throw new LabException("waited " + limit.toSeconds() + " s in vain for " + what);
      }
      events.await(known, LOOK_AGAIN);
    }
  }

  /** Routes another host's traffic for these networks through this router. */
  public void leads(Host other, String... networks) {
    other.namespace().sysctl("ipv6/conf/eth0/accept_redirects", "0");
    for (var network : networks) {
      boolean ipv6 = network.indexOf(':') >= 0;
      var gateway = ipv6 ? host.addresses().ipv6() : host.addresses().ipv4();
      other.namespace().ip("route replace " + network + " via " + gateway);
    }
  }
}
