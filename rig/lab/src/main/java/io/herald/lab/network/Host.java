package io.herald.lab.network;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host on the LAN: a namespace with one interface, and a second one if it is on a separate
 * cluster network. Its links and its power can be cut. Thread-safe.
 */
public final class Host {
  private static final String BR_STATE_DISABLED = "0";
  private static final String BR_STATE_FORWARDING = "3";

  private final Lan lan;
  private final String name;
  private volatile HostAddresses addresses;
  private volatile @Nullable HostAddresses clusterAddresses;
  private volatile Namespace namespace;
  private volatile boolean powered = true;
  private volatile boolean detectsDuplicates;
  private volatile boolean flooded = true;

  Host(Lan lan, String name, HostAddresses addresses, Namespace namespace) {
    this.lan = lan;
    this.name = name;
    this.addresses = addresses;
    this.namespace = namespace;
  }

  /** The host's name, such as {@code k8s-master}. */
  public String name() {
    return name;
  }

  /** The host's addresses on the LAN. */
  public HostAddresses addresses() {
    return addresses;
  }

  /** The addresses that Kubernetes uses: those on the cluster network, or else on the LAN. */
  public HostAddresses clusterAddresses() {
    var separate = clusterAddresses;
    return separate == null ? addresses : separate;
  }

  /** Whether the host has a second interface, on a separate cluster network. */
  public boolean hasClusterNetwork() {
    return clusterAddresses != null;
  }

  /** Assigns different addresses to a powered-off host, as if the machine had been reinstalled. */
  public synchronized void readdress(HostAddresses other) {
    if (powered) {
      throw new LabException(name + " is powered: its addresses cannot change");
    }
    addresses = other;
  }

  /** The host's namespace. Each {@link #powerOn()} creates a new one. */
  public Namespace namespace() {
    return namespace;
  }

  public boolean powered() {
    return powered;
  }

  /**
   * Cuts the power. The link goes down first, and then every process gets SIGKILL, so that the host
   * sends no FIN and no ICMP error.
   *
   * @return when the link went down, {@link System#nanoTime()}
   */
  public synchronized long powerOff() {
    powered = false;
    lan.namespace().ip(ports().stream().map(port -> "link set dev " + port + " down").toList());
    long at = System.nanoTime();
    namespace.kill();
    return at;
  }

  /**
   * Powers the host on with nothing running. The host gets a new namespace, so its earlier
   * connections, neighbor entries and packet filters are gone. Returns when duplicate address
   * detection has finished.
   */
  public synchronized void powerOn() {
    if (powered) {
      throw new LabException(name + " is powered already");
    }
    ports().forEach(port -> lan.namespace().run("ip", "link", "del", "dev", port));
    namespace = lan.rebuild(this, namespace);
    lan.namespace().ip(portCommands());
    configure();
    if (hasClusterNetwork()) {
      joinClusterNetwork(clusterAddresses());
    }
    duplicateAddressDetection().awaitChecks();
    powered = true;
  }

  /**
   * Turns IPv6 duplicate address detection on, now and for every later power-on. The addresses that
   * the host already has are not checked, so this takes no time.
   */
  public synchronized void detectDuplicates() {
    var detection = duplicateAddressDetection();
    detection.awaitChecks();
    detection.setEnabled(true);
    detectsDuplicates = true;
  }

  /**
   * Adds an IPv6 address that the host does not use as a source, and returns when duplicate address
   * detection has passed or failed. By then the switch has the host's MLD report, without which it
   * does not deliver other hosts' probes for the address.
   */
  public synchronized void addCheckedAddress(String address) {
    namespace.ip("addr add " + address + "/128 dev " + Lan.INTERFACE + " preferred_lft 0");
    duplicateAddressDetection().awaitChecks();
  }

  /** The addresses that the host cannot use because duplicate address detection has failed. */
  public synchronized List<String> failedAddresses() {
    return powered ? duplicateAddressDetection().failed() : List.of();
  }

  private DuplicateAddressDetection duplicateAddressDetection() {
    return new DuplicateAddressDetection(
        namespace,
        hasClusterNetwork()
            ? List.of(Lan.INTERFACE, Lan.CLUSTER_INTERFACE)
            : List.of(Lan.INTERFACE));
  }

  /**
   * Disconnects the link, so that the host loses its carrier.
   *
   * @return the time of the disconnection, as {@link System#nanoTime()}
   */
  public long unplug() {
    lan.namespace().ip("link set dev " + port() + " down");
    return System.nanoTime();
  }

  /** Plugs the cable in again. */
  public void plugIn() {
    lan.namespace().ip("link set dev " + port() + " up");
  }

  /**
   * Disconnects the network beyond the host's link. Frames are lost in both directions, but the
   * host keeps its carrier.
   *
   * @return the time of the disconnection, as {@link System#nanoTime()}
   */
  public long isolate() {
    portState(BR_STATE_DISABLED);
    return System.nanoTime();
  }

  /** Undoes {@link #isolate()}. */
  public void join() {
    portState(BR_STATE_FORWARDING);
  }

  /**
   * Pulls the cable of the cluster network. The host stays on the LAN.
   *
   * @throws LabException when it has no such cable
   */
  public void unplugClusterNetwork() {
    if (!hasClusterNetwork()) {
      throw new LabException(
          name + " has no separate cluster network: start with --cluster-network");
    }
    lan.namespace().ip("link set dev " + clusterPort() + " down");
  }

  /** Undoes {@link #unplugClusterNetwork()}. */
  public void plugInClusterNetwork() {
    lan.namespace().ip("link set dev " + clusterPort() + " up");
  }

  void joinClusterNetwork(HostAddresses own) {
    clusterAddresses = own;
    lan.namespace().ip(portCommands(clusterPort(), Lan.CLUSTER_BRIDGE, Lan.CLUSTER_INTERFACE, own));
    configure(clusterPort(), Lan.CLUSTER_INTERFACE, own, List.of());
  }

  /** The names of the host's ports on the switches. */
  List<String> ports() {
    return hasClusterNetwork() ? List.of(port(), clusterPort()) : List.of(port());
  }

  List<String> portCommands() {
    return portCommands(port(), "br0", Lan.INTERFACE, addresses);
  }

  private List<String> portCommands(String port, String bridge, String device, HostAddresses own) {
    return List.of(
        "link add name %s type veth peer name %s address %s netns %s"
            .formatted(port, device, own.mac(), namespace.name()),
        "link set dev " + port + " master " + bridge,
        floodCommand(port),
        "link set dev " + port + " up");
  }

  /** See {@link Lan#stopFlooding}. */
  void stopFlooding() {
    flooded = false;
    lan.namespace().ip(ports().stream().map(this::floodCommand).toList());
  }

  private String floodCommand(String port) {
    return "link set dev " + port + " type bridge_slave flood " + (flooded ? "on" : "off");
  }

  void configure() {
    configure(
        port(),
        Lan.INTERFACE,
        addresses,
        List.of(
            "route add default via " + lan.router().ipv4(),
            "route add default via " + lan.router().ipv6()));
  }

  private void configure(String port, String device, HostAddresses own, List<String> further) {
    mergeSegments(port, device);
    // Addresses on virtual devices, such as those of pods, are usable at once.
    namespace.sysctl(
        "ipv6/conf/all/accept_dad",
        "0",
        "ipv6/conf/default/accept_dad",
        "0",
        "ipv6/conf/" + device + "/accept_ra",
        "0");
    new DuplicateAddressDetection(namespace, List.of(device)).setEnabled(detectsDuplicates);
    var commands = new ArrayList<String>();
    commands.add("link set lo up");
    commands.add("link set " + device + " up");
    commands.add("addr add " + own.ipv4() + "/" + own.prefix4() + " brd + dev " + device);
    commands.add("addr add " + own.ipv6() + "/" + own.prefix6() + " dev " + device);
    commands.addAll(further);
    namespace.ip(commands);
  }

  /**
   * The switch's port delivers single frames with complete checksums, and the host's interface
   * merges TCP segments again (GRO), as a network card does. Otherwise a veth pair would pass on
   * the sender's packets of up to 64 kB, and would never merge any.
   */
  private void mergeSegments(String port, String device) {
    lan.namespace()
        .run("ethtool", "-K", port, "tso", "off", "gso", "off", "tx", "off")
        .orThrow("turning off the offloads of port " + port);
    namespace.run("ethtool", "-K", device, "gro", "on").orThrow("turning on GRO on " + name);
  }

  private void portState(String state) {
    // "ip link set … type bridge_slave state" is accepted and does nothing.
    lan.namespace()
        .run("bridge", "link", "set", "dev", port(), "state", state)
        .orThrow("setting the state of port " + port());
  }

  private String clusterPort() {
    return name + "-c";
  }

  private String port() {
    // Interface names are limited to 15 characters.
    return name;
  }

  /** Whether the switch sends frames for a MAC address to this host. */
  public boolean isBehindItsPort(String mac) {
    return lan.namespace().run("bridge", "fdb", "show", "brport", name()).output().contains(mac);
  }
}
