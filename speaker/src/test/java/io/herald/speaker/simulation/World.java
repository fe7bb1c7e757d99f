package io.herald.speaker.simulation;

import io.herald.health.heartbeat.Heartbeat;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.model.net.IpAddress;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.settings.SettingsLoader;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.Kubernetes;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import io.herald.speaker.simulation.traffic.Traffic;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Nodes, and the network between them. */
public final class World extends VirtualTime {
  /** A partition that lasts longer than this leaves two separate clusters. */
  static final long REMOVED = 8_000 * MS;

  /** The time that two clusters need to merge. Until then they exchange only heartbeats. */
  private static final long MERGE = 6_000 * MS;

  static final Settings DEFAULTS = settings(Map.of());
  static final Settings WITH_NODE_RULES = settings(Map.of("herald.node-rules.enabled", "true"));

  /** The settings with which no takeover waits for proof. */
  static final Settings IMMEDIATE = settings(Map.of("herald.liveness.takeover-delay", "0s"));

  public final Bug bug;
  public final List<Machine> machines = new ArrayList<>();
  public final List<IpAddress> addresses = new ArrayList<>();

  public final Kubernetes kubernetes;
  public final Traffic traffic;

  /** The speakers' settings, which the real loader has read from the shipped defaults. */
  public final Settings settings;

  public final boolean nodeRules;

  /** Whether the speakers communicate on a network of their own, and not on the LAN. */
  public final boolean twoNetworks;

  final HeartbeatSettings heartbeats;

  /** The number of writes to the replicated data. */
  long writes;

  final Epochs epochs = new Epochs(this);
  final boolean[][] cut;

  /**
   * The cut links of the LAN that addresses are answered on. Heartbeats and the cluster may use
   * another network.
   */
  final boolean[][] lanCut;

  private final Map<InetSocketAddress, Machine> byAddress = new HashMap<>();
  private final long[][] cutSince;
  private final long[][] connectedFrom;
  private final List<Observer> observers = new ArrayList<>();
  private final List<ArpCache> arpCaches = new ArrayList<>();
  double loss;

  /** The setting that lets speakers answer for a speaker that is away. */
  boolean standIns;

  /** Creates machines whose speakers start within half a second. */
  public World(long seed, int nodes, boolean nodeRules) {
    this(seed, nodes, 0, nodeRules ? WITH_NODE_RULES : DEFAULTS, false, Bug.NONE);
  }

  /** Creates a world in which every suspicion causes a takeover. */
  World(long seed, int nodes, int addressCount, Bug bug) {
    this(seed, nodes, addressCount, IMMEDIATE, true, bug);
  }

  World(long seed, int nodes, int addressCount, Settings settings, boolean twoNetworks, Bug bug) {
    super(seed);
    this.settings = settings;
    nodeRules = settings.nodeRules().enabled();
    this.twoNetworks = twoNetworks;
    var liveness = settings.liveness();
    heartbeats =
        new HeartbeatSettings(
            liveness.heartbeatInterval(), liveness.heartbeatDeadline(), liveness.stalledDeadline());
    standIns = settings.announcing().standIn();
    this.bug = bug;
    cut = new boolean[nodes][nodes];
    lanCut = new boolean[nodes][nodes];
    cutSince = new long[nodes][nodes];
    connectedFrom = new long[nodes][nodes];
    for (int i = 0; i < addressCount; i++) {
      addresses.add(IpAddress.parse("192.168.1." + (210 + i)));
    }
    for (int i = 0; i < nodes; i++) {
      machines.add(new Machine(this, i));
    }
    machines.forEach(machine -> byAddress.put(machine.address, machine));

    kubernetes = new Kubernetes(this);
    traffic = new Traffic(this);
    for (IpAddress address : addresses) {
      kubernetes.expose(
          kubernetes.deploy(kubernetes.nodes),
          List.of(LoadBalancer.HTTP),
          service -> service.address = address);
    }
    // The machines start at different times, so that their heartbeats are staggered.
    for (ClusterNode node : kubernetes.nodes) {
      after(
          random.nextInt((int) (500 * MS)),
          () -> {
            if (node.registered) {
              node.machine.start();
            }
          });
    }
  }

  private static Settings settings(Map<String, String> changes) {
    Map<String, String> environment =
        Map.of(
            "HERALD_NODE_NAME", "simulated",
            "METALLB_NAMESPACE", "metallb-system",
            "METALLB_HOST", "127.0.0.1");
    return new SettingsLoader(environment, changes, Optional.empty()).load();
  }

  /** Adds an observer. Observers are called at once, in the order in which they were added. */
  public void observe(Observer observer) {
    observers.add(observer);
  }

  void publish(Consumer<Observer> event) {
    observers.forEach(event);
  }

  // ---- the network

  /** Cuts or restores one direction, on the LAN as well. */
  void setCut(int from, int to, boolean isCut) {
    if (cut[from][to] && !isCut) {
      boolean removed = now - cutSince[from][to] > REMOVED;
      connectedFrom[from][to] = now + (removed ? MERGE : 0);
    } else if (!cut[from][to] && isCut) {
      cutSince[from][to] = now;
    }
    cut[from][to] = isCut;
    lanCut[from][to] = isCut;
    for (int end : new int[] {from, to}) {
      machines.get(end).record(FaultPeriod.Kind.CUT, isCut || hasCut(end));
    }
  }

  /** Puts each machine on one side of a partition. The clients and the router are on side 0. */
  void split(ToIntFunction<Machine> sideOf) {
    machines.forEach(machine -> machine.side = sideOf.applyAsInt(machine));
    for (Machine one : machines) {
      for (Machine other : machines) {
        setCut(one.index, other.index, one.side != other.side);
      }
    }
  }

  private boolean hasCut(int node) {
    return IntStream.range(0, cut.length).anyMatch(other -> cut[node][other] || cut[other][node]);
  }

  /** Returns whether frames pass between the clients and a machine. */
  public boolean reachesClients(Machine machine) {
    return machine.isOnline() && machine.carrier && machine.side == 0;
  }

  /** Adds a host to the LAN, and returns its ARP cache. */
  public ArpCache newArpCache() {
    ArpCache cache = new ArpCache(this);
    arpCaches.add(cache);
    return cache;
  }

  /** Sends a gratuitous announcement to the clients. */
  void announce(Machine machine, IpAddress address) {
    if (reachesClients(machine)) {
      arpCaches.forEach(cache -> cache.announced(address, machine));
    }
  }

  /** Restores only the LAN. */
  void mendLan() {
    machines.forEach(machine -> machine.side = 0);
    for (boolean[] ways : lanCut) {
      Arrays.fill(ways, false);
    }
  }

  /** Whether frames pass both ways between two machines that have power. */
  public boolean connected(Machine one, Machine other) {
    return one.isOnline()
        && other.isOnline()
        && !cut[one.index][other.index]
        && !cut[other.index][one.index];
  }

  /** Whether {@code machine} finds out that {@code other} is on the LAN and alive. */
  boolean hears(Machine machine, Machine other) {
    return machine == other
        || (machine.isOnline()
            && other.isOnline()
            && other.carrier
            && !lanCut[other.index][machine.index]);
  }

  /** Returns whether both machines are on the LAN together. */
  public boolean share(Machine one, Machine other) {
    return one.isOnline()
        && other.isOnline()
        && one.carrier
        && other.carrier
        && !lanCut[one.index][other.index]
        && !lanCut[other.index][one.index];
  }

  /**
   * Returns whether two machines receive no messages from each other, although both are on the LAN.
   */
  boolean meetOnTheLanOnly(Machine one, Machine other) {
    return share(one, other) && cut[one.index][other.index] && cut[other.index][one.index];
  }

  void heartbeat(Machine from, InetSocketAddress to, Heartbeat heartbeat) {
    Machine target = machine(to);
    if (lost(from, target)) {
      return;
    }
    after(
        delay(),
        () -> {
          if (!target.powered) {
            return;
          }
          if (target.running) {
            target.whenAwake(() -> target.peers.received(from.address, heartbeat));
          } else if (!lost(target, from)) {
            after(
                delay(),
                () -> {
                  if (from.running) {
                    from.whenAwake(() -> from.peers.unreachable(to));
                  }
                });
          }
        });
  }

  /** Probes a machine. Its kernel answers for a listening process, even a paused one. */
  void probe(Machine from, InetSocketAddress to, Runnable answered) {
    Machine target = machine(to);
    if (lost(from, target) || lost(target, from) || !target.running) {
      return;
    }
    long process = from.incarnation;
    after(
        delay() + delay(),
        () -> {
          if (from.running && from.incarnation == process) {
            from.whenAwake(answered);
          }
        });
  }

  /** Sends a message through the cluster. See {@link Remoting}. */
  public void tell(Machine from, Machine to, Consumer<Speaker> message) {
    from.speaker.send(to, message);
  }

  /** Whether the cluster carries messages between two machines, if frames pass. */
  boolean settled(Machine one, Machine other) {
    return one.isMember()
        && other.isMember()
        && now >= connectedFrom[one.index][other.index]
        && now >= connectedFrom[other.index][one.index];
  }

  /** Sends a datagram to the process on another machine. */
  void datagram(Machine from, Machine to, Runnable received) {
    if (!lost(from, to) && to.running) {
      to.later(delay(), received);
    }
  }

  private boolean lost(Machine from, Machine to) {
    return !from.isOnline() || !to.isOnline() || cut[from.index][to.index] || losesFrame();
  }

  boolean losesFrame() {
    return loss > 0 && random.nextDouble() < loss;
  }

  private long delay() {
    long late = loss > 0 && random.nextInt(10) == 0 ? random.nextInt((int) (150 * MS)) : 0;
    return MS / 10 + random.nextInt((int) MS) + late;
  }

  Machine machine(InetSocketAddress address) {
    return byAddress.get(address);
  }

  public Machine machineAt(String host) {
    return machines.stream().filter(m -> m.host().equals(host)).findFirst().orElseThrow();
  }

  public Machine machine(String name) {
    return machines.stream().filter(m -> m.name.equals(name)).findFirst().orElseThrow();
  }
}
