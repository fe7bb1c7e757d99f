package io.herald.lab.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The switch and the hosts that are connected to it. The switch is a bridge in its own namespace.
 * The link of host X is named {@code X} on the switch and {@code eth0} on the host.
 *
 * <p>Adding and removing hosts is not thread-safe; {@link Host} is thread-safe.
 */
public final class Lan {
  /** The interface that connects each host to the LAN. */
  public static final String INTERFACE = "eth0";

  /** The interface of a host on the separate cluster network, if there is one. */
  public static final String CLUSTER_INTERFACE = "eth1";

  static final String CLUSTER_BRIDGE = "br1";

  private final Namespaces namespaces;
  private final Namespace lan;
  private final HostAddresses router;
  private final Map<String, Host> hosts = new LinkedHashMap<>();

  private Lan(Namespaces namespaces, Namespace lan, HostAddresses router) {
    this.namespaces = namespaces;
    this.lan = lan;
    this.router = router;
  }

  /**
   * How the switch treats multicast, which decides whether neighbor solicitations arrive.
   *
   * @param snooping forward a group only to ports that joined it, as most managed switches do
   * @param querier ask the hosts for their groups (MLD querier), without which snooping has no
   *     effect
   */
  public record Multicast(boolean snooping, boolean querier) {
    /** A switch with multicast snooping and a querier. */
    public static final Multicast STRICT = new Multicast(true, true);

    /** A switch that floods multicast. */
    public static final Multicast FLOOD = new Multicast(false, false);
  }

  /**
   * Creates the switch and connects the hosts.
   *
   * @param router the addresses of the switch itself, which is every host's default gateway
   * @param hosts the host names, in order, with their addresses
   */
  public static Lan create(
      Namespaces namespaces,
      Multicast multicast,
      HostAddresses router,
      Map<String, HostAddresses> hosts) {
    var names = new ArrayList<String>();
    names.add("lan");
    names.addAll(hosts.keySet());
    var made = namespaces.create(names);
    var lan = new Lan(namespaces, made.get(0), router);
    var commands = new ArrayList<>(bridge(multicast, router));
    var each = new ArrayList<Host>();
    for (var host : made.subList(1, made.size())) {
      var name = names.get(made.indexOf(host));
      var plugged = new Host(lan, name, hosts.get(name), host);
      commands.addAll(plugged.portCommands());
      each.add(plugged);
      lan.hosts.put(name, plugged);
    }
    lan.lan.ip(commands);
    each.parallelStream().forEach(Host::configure);
    return lan;
  }

  /**
   * Returns the host with the given name.
   *
   * @throws LabException if there is no such host; the message lists the existing hosts
   */
  public Host host(String name) {
    var host = hosts.get(name);
    if (host == null) {
      throw new LabException("no host " + name + " in this lab; there are " + hosts.keySet());
    }
    return host;
  }

  /** Connects another host. */
  public Host plug(String name, HostAddresses addresses) {
    var host = new Host(this, name, addresses, namespaces.create(name));
    lan.ip(host.portCommands());
    host.configure();
    hosts.put(name, host);
    return host;
  }

  /** Deletes a host, so that its name can be used again. */
  public void remove(Host host) {
    // The kernel deletes a namespace's links asynchronously. A port may also be gone already.
    host.ports().forEach(port -> lan.run("ip", "link", "del", "dev", port));
    namespaces.delete(host.namespace());
    hosts.remove(host.name());
  }

  /**
   * Adds a second switch, with no route to or from the LAN, and plugs hosts into it.
   *
   * @param members the names of the hosts, with their addresses on that network
   */
  public void addClusterNetwork(Map<String, HostAddresses> members) {
    lan.ip(
        "link add " + CLUSTER_BRIDGE + " type bridge stp_state 0 forward_delay 0 mcast_snooping 0",
        "link set " + CLUSTER_BRIDGE + " up");
    members.forEach((name, addresses) -> host(name).joinClusterNetwork(addresses));
  }

  /**
   * Keeps unicast frames for unknown MAC addresses, such as a dead host's, away from these hosts. A
   * network card discards such frames, but a veth device hands them to eBPF programs. The switch
   * then remembers MAC addresses for a day, so that a quiet virtual one stays reachable.
   */
  public void stopFlooding(Collection<Host> some) {
    lan.ip("link set br0 type bridge ageing_time " + Duration.ofDays(1).toSeconds() * 100);
    some.forEach(Host::stopFlooding);
  }

  /** The switch's namespace. */
  public Namespace namespace() {
    return lan;
  }

  /**
   * Splits the switch. Frames between these hosts and {@code others} are lost in both directions,
   * but no host loses its carrier. Hosts in neither set reach all others. Replaces an earlier
   * partition.
   */
  public void partition(Collection<Host> some, Collection<Host> others) {
    split(some, others, "");
  }

  /**
   * Partitions the switch for one TCP and UDP port only. This simulates the failure of a separate
   * network that carries this port.
   */
  public void block(int port, Collection<Host> some, Collection<Host> others) {
    split(some, others, "meta l4proto { tcp, udp } th dport " + port);
  }

  /** Like {@link #block}, but lets UDP pass, as a firewall with an incomplete rule does. */
  public void blockTcp(int port, Collection<Host> some, Collection<Host> others) {
    split(some, others, "tcp dport " + port);
  }

  private void split(Collection<Host> some, Collection<Host> others, String frames) {
    heal();
    lan.runWithInput(
            """
            table bridge partition {
              chain forward {
                type filter hook forward priority 0; policy accept;
                iifname { %1$s } oifname { %2$s } %3$s drop
                iifname { %2$s } oifname { %1$s } %3$s drop
              }
            }
            """
                .formatted(ports(some), ports(others), frames),
            "nft",
            "-f",
            "-")
        .orThrow("splitting the LAN");
  }

  /** The direction of frames: from a host or to it. */
  public enum Way {
    FROM("iifname"),
    TO("oifname");

    private final String match;

    Way(String match) {
      this.match = match;
    }
  }

  /**
   * Drops the given percentage of the frames between a host and all other hosts. Replaces an
   * earlier loss setting.
   */
  public void lose(Host host, Way way, int percent) {
    loseNothing();
    lan.runWithInput(
            """
            table bridge loss {
              chain forward {
                type filter hook forward priority 0; policy accept;
                %s "%s" %s drop
              }
            }
            """
                .formatted(
                    way.match,
                    host.name(),
                    percent == 100 ? "" : "numgen random mod 100 < " + percent),
            "nft",
            "-f",
            "-")
        .orThrow("losing frames");
  }

  /** Undoes {@link #lose}. */
  public void loseNothing() {
    lan.run("nft", "delete", "table", "bridge", "loss");
  }

  /**
   * Limits a host's link to a low rate in both directions. Frames are queued for up to half a
   * second, and are dropped when the queue is full.
   */
  public void congest(Host host) {
    shape(host, "rate 100kbit burst 3kb latency 500ms");
  }

  /** Limits a host's link to 20 Mbit/s both ways, with queues of 100 ms. */
  public void throttle(Host host) {
    shape(host, "rate 20mbit burst 16kb latency 100ms");
  }

  private void shape(Host host, String tokenBucket) {
    var slow = ("tbf " + tokenBucket).split(" ");
    queue(lan, host.name(), "replace", slow).orThrow("congesting a link");
    queue(host.namespace(), INTERFACE, "replace", slow).orThrow("congesting a link");
  }

  /** Undoes {@link #congest} or {@link #throttle}. A power-off also undoes them. */
  public void decongest(Host host) {
    queue(lan, host.name(), "delete");
    if (host.powered()) {
      queue(host.namespace(), INTERFACE, "delete");
    }
  }

  private static ProgramResult queue(
      Namespace where, String device, String verb, String... discipline) {
    var command = new ArrayList<>(List.of("tc", "qdisc", verb, "dev", device, "root"));
    command.addAll(List.of(discipline));
    return where.run(command.toArray(String[]::new));
  }

  /** Undoes {@link #partition} or {@link #block}. */
  public void heal() {
    lan.run("nft", "delete", "table", "bridge", "partition");
  }

  /** Whether the switch has rules that may drop frames, such as those of a partition. */
  public boolean filtersFrames() {
    return !lan.run("nft", "list", "tables", "bridge")
        .orThrow("listing the switch's rules")
        .isBlank();
  }

  private static String ports(Collection<Host> hosts) {
    return hosts.stream()
        .flatMap(host -> host.ports().stream())
        .map(port -> '"' + port + '"')
        .collect(Collectors.joining(", "));
  }

  /** The addresses of the switch itself. */
  public HostAddresses router() {
    return router;
  }

  Namespace rebuild(Host host, Namespace old) {
    namespaces.delete(old);
    return namespaces.create(host.name());
  }

  private static List<String> bridge(Multicast multicast, HostAddresses router) {
    return List.of(
        "link add br0 type bridge stp_state 0 forward_delay 0 mcast_snooping "
            + (multicast.snooping() ? 1 : 0)
            + " mcast_querier "
            + (multicast.querier() ? 1 : 0),
        "link set br0 address " + router.mac(),
        "link set br0 up",
        "addr add " + router.ipv4() + "/" + router.prefix4() + " dev br0",
        "addr add " + router.ipv6() + "/" + router.prefix6() + " dev br0 nodad",
        "link set lo up");
  }
}
