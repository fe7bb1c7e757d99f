package io.herald.lab.node;

import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Namespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * A node: a host that forwards packets, with a pod network and routes to the other nodes' pods.
 * Programs that are defined with {@link #daemon} restart automatically after {@link #powerOn()}, as
 * after a boot. Thread-safe.
 */
public final class Node {
  /** The bridge that has the pods' addresses. Because of its name, Herald never announces on it. */
  private static final String POD_BRIDGE = "cni0";

  private final Host host;
  private final int number;
  private final Path logs;
  private final Path memory;
  private final Map<Integer, Host> peers = new ConcurrentHashMap<>();
  private final List<Daemon> daemons = new CopyOnWriteArrayList<>();
  private final List<Runnable> bootHooks = new CopyOnWriteArrayList<>();
  private final List<Runnable> powerOffHooks = new CopyOnWriteArrayList<>();
  private volatile Supplier<String> speakerToken = () -> "";
  private volatile boolean paused;
  private volatile boolean hasPodNetwork = true;

  /**
   * @param number the node's number, from 1, which determines its pod network
   * @param logs the folder for the output of its daemons; the folder for {@link #memory()} is next
   *     to it
   */
  public Node(Host host, int number, Path logs) {
    this.host = host;
    this.number = number;
    this.logs = logs.resolve(host.name());
    this.memory = logs.resolveSibling("memory").resolve(host.name());
  }

  /**
   * Turns on duplicate address detection, and sets up forwarding, the pod network and the routes to
   * the other nodes' pods.
   */
  public void boot(Collection<Node> all) {
    all.stream().filter(node -> node != this).forEach(n -> peers.put(n.number, n.host));
    host.detectDuplicates();
    configure();
  }

  /** Like {@link #boot}, but leaves the pod network and its routes to a network plugin. */
  public void bootWithoutPodNetwork() {
    hasPodNetwork = false;
    boot(List.of());
  }

  public String name() {
    return host.name();
  }

  /** The node's number, from 1. */
  public int number() {
    return number;
  }

  /** The token that this node's speaker accepts, or an empty string if it is unknown. */
  public String speakerToken() {
    return speakerToken.get();
  }

  public void setSpeakerToken(Supplier<String> source) {
    speakerToken = source;
  }

  public Host host() {
    return host;
  }

  /** The node's current namespace. */
  public Namespace namespace() {
    return host.namespace();
  }

  /** The folder with the output of the node's daemons. */
  public Path logs() {
    return logs;
  }

  /**
   * An in-memory folder, like the volume that the kubelet provides for the lifetime of a Pod. Its
   * files survive a restart of a program, but not a power cycle.
   */
  public Path memory() {
    return memory;
  }

  /**
   * Registers a hook that runs after each power-on, when the network is up and before the daemons
   * start.
   */
  public void onBoot(Runnable hook) {
    bootHooks.add(hook);
  }

  /** Registers a hook that runs after each power-off. */
  public void onPowerOff(Runnable hook) {
    powerOffHooks.add(hook);
  }

  /**
   * Defines a program of this node, to be started by {@link Daemon#start()} now and by every
   * power-on later.
   */
  public Daemon daemon(String name, List<String> command, Map<String, String> environment) {
    var daemon =
        new Daemon(
            name + " on " + name(),
            host::namespace,
            command,
            environment,
            logs.resolve(name + ".log"));
    daemons.add(daemon);
    return daemon;
  }

  /** Unregisters a program, which must have been stopped. */
  public void forget(Daemon daemon) {
    daemons.remove(daemon);
  }

  /** Adds a pod's addresses to this node. */
  public void addAddresses(String... addresses) {
    namespace()
        .ip(
            List.of(addresses).stream()
                .map(a -> "addr replace " + a + hostPrefix(a) + " dev " + POD_BRIDGE)
                .toList());
  }

  /** Removes a pod's addresses from this node. */
  public void removeAddresses(String... addresses) {
    for (var address : addresses) {
      namespace().run("ip", "addr", "del", address + hostPrefix(address), "dev", POD_BRIDGE);
    }
  }

  /**
   * Cuts the power, see {@link Host#powerOff()}.
   *
   * @return when the link went down, {@link System#nanoTime()}
   */
  public long powerOff() {
    long at = host.powerOff();
    powerOffHooks.forEach(Runnable::run);
    return at;
  }

  /**
   * Powers the node on: network, then the hooks, then its daemons.
   *
   * @throws LabException if duplicate address detection has failed; the node then runs without
   *     those addresses
   */
  public void powerOn() {
    host.powerOn();
    paused = false;
    configure();
    bootHooks.forEach(Runnable::run);
    startProcesses();
    var failed = host.failedAddresses();
    if (!failed.isEmpty()) {
      throw new LabException(
          name() + " is on, but duplicate address detection failed for " + failed);
    }
  }

  /** Kills everything that runs on the node and empties its memory. Kernel and links stay up. */
  public void killProcesses() {
    namespace().kill();
    // A daemon whose exit has not been detected yet would not be restarted.
    daemons.forEach(daemon -> daemon.terminate(Duration.ofSeconds(5)));
    paused = false;
    clearMemory();
  }

  /** Starts the node's daemons that are not running. */
  public void startProcesses() {
    daemons.forEach(Daemon::start);
  }

  /** Sends SIGSTOP to every process on the node. The kernel continues to run. */
  public void pause() {
    paused = true;
    namespace().pause();
  }

  /** Sends SIGCONT to every process on the node. */
  public void resume() {
    namespace().resume();
    paused = false;
  }

  /** Whether the node is powered on and its processes are not stopped. */
  public boolean runs() {
    return host.powered() && !paused;
  }

  private void configure() {
    clearMemory();
    // Redirects would use up the rate limit for ICMP errors, and a rejected connection would hang.
    namespace()
        .sysctl(
            "ipv4/conf/all/send_redirects", "0",
            "ipv4/conf/eth0/send_redirects", "0",
            "ipv4/ip_forward", "1",
            "ipv6/conf/all/forwarding", "1",
            "ipv4/conf/all/rp_filter", "1",
            "ipv4/conf/default/rp_filter", "1",
            "ipv4/conf/eth0/rp_filter", "1");
    if (hasPodNetwork) {
      addPodNetwork();
    }
  }

  private void addPodNetwork() {
    var own = AddressPlan.podNetwork(number);
    var commands = new ArrayList<String>();
    // Network plugins also pin the bridge's MAC address. Otherwise it would change with the
    // bridge's ports, and pods would lose their IPv6 gateway whenever another pod starts or stops.
    commands.add(
        "link add %s address 02:00:00:c0:%02x:%02x type bridge"
            .formatted(POD_BRIDGE, number >> 8, number & 0xff));
    commands.add("link set " + POD_BRIDGE + " up");
    commands.add("addr add " + own.ipv4().replace(".0/", ".1/") + " dev " + POD_BRIDGE);
    commands.add("addr add " + own.ipv6().replace("::/", "::1/") + " dev " + POD_BRIDGE + " nodad");
    peers.forEach(
        (peer, there) -> {
          var network = AddressPlan.podNetwork(peer);
          commands.add(
              "route replace " + network.ipv4() + " via " + there.clusterAddresses().ipv4());
          commands.add(
              "route replace " + network.ipv6() + " via " + there.clusterAddresses().ipv6());
        });
    namespace().ip(commands);
  }

  private void clearMemory() {
    try {
      Files.createDirectories(memory);
      try (var files = Files.list(memory)) {
        for (var file : files.toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String hostPrefix(String address) {
    return address.indexOf(':') >= 0 ? "/128" : "/32";
  }

  @Override
  public String toString() {
    return name();
  }
}
