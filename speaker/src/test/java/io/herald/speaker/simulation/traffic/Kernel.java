package io.herald.speaker.simulation.traffic;

import io.herald.datapath.connections.script.SearchRules;
import io.herald.health.forwarding.ClientWatch;
import io.herald.health.forwarding.ProbeWire;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.ProbeTarget;
import io.herald.speaker.simulation.FaultPeriod;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.ApiServer;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.Endpoint;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import io.herald.speaker.simulation.kubernetes.Pod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The way of a packet through one machine: conntrack, the ring, the holds, the detours,
 * kube-proxy's rules, forwarding, and the pod's kernel. A packet and its reply take no time. {@link
 * KernelRule} lists what the model assumes, and the tests that check it against the real kernel.
 */
public final class Kernel {
  private static final int CLIENT_TTL = 64;

  final Machine machine;
  final ConnectionTable conntrack;
  final KubeProxy proxy;
  final RingRules ring;
  final SimulatedPodKernel podRules;

  /**
   * Whether a node that forwards nothing has a forward chain that drops, or forwarding turned off.
   */
  private boolean chainDrops;

  private final Traffic traffic;
  private final World world;
  private final ClusterNode node;
  private final SimulatedClientWatch clientWatch;

  Kernel(Traffic traffic, Machine machine) {
    this.traffic = traffic;
    this.machine = machine;
    world = machine.world;
    node = world.kubernetes.node(machine);
    conntrack = new ConnectionTable(world);
    proxy = new KubeProxy(node, conntrack);
    ring = new RingRules(machine);
    podRules = new SimulatedPodKernel(this, machine);
    clientWatch = new SimulatedClientWatch(machine);
  }

  void lostPower() {
    conntrack.clear();
    proxy.clear();
    ring.clear();
    podRules.clear();
    clientWatch.stop();
  }

  /** Chooses the cause of a new fault of the kind {@code NOT_FORWARDING}. */
  void stopForwarding() {
    chainDrops = world.random.nextBoolean();
    world.note(machine.name, chainDrops ? "drops in its forward chain" : "has ip_forward=0");
  }

  /** Returns the IP families whose forwarding is turned off. */
  public Set<IpFamily> familiesWithoutForwarding() {
    return forwards() || chainDrops ? Set.of() : Set.of(IpFamily.IPV4);
  }

  /** Returns the speaker's view of the clients that arrive at this machine. */
  public ClientWatch clientWatch() {
    return clientWatch;
  }

  /** Returns the reply to a probe of the forwarding check that has arrived at this machine. */
  public Optional<ProbeWire.Reply> probe(ProbeWire.Syn syn) {
    if (machine.has(FaultPeriod.Kind.DROPS_PROBES)) {
      return Optional.empty();
    }
    if (isApiServer(syn.address())) {
      boolean forwarded = world.kubernetes.api.host != node;
      return reachesApiServer() && (forwards() || !forwarded)
          ? Optional.of(new ProbeWire.Reply(syn.id(), machine.mac, true, forwarded, false))
          : Optional.empty();
    }
    var tuple =
        new TcpConnection(syn.source(), ProbeTarget.FIRST_SOURCE_PORT, syn.address(), syn.port());
    var packet = new Packet(Flow.TCP, tuple, null);
    IpAddress pod = translate(packet, proxy.match(packet));
    Reply reply = pod == null || !forwards() ? Reply.NONE : deliver(packet, pod, 0);
    boolean remote = pod != null && !node.podRange().contains(pod);
    return reply == Reply.NONE
        ? Optional.empty()
        : Optional.of(new ProbeWire.Reply(syn.id(), machine.mac, reply.isAccepted(), true, remote));
  }

  /**
   * Returns whether a Service accepts a connection from this node itself, which needs no forwarding
   * here and ignores the traffic policy.
   */
  public boolean connects(IpAddress address, int port) {
    if (isApiServer(address)) {
      return reachesApiServer();
    }
    var tuple = new TcpConnection(IpAddress.parse(machine.host()), 0, address, port);
    var packet = new Packet(Flow.TCP, tuple, null);
    KubeProxy.Chain chain = proxy.match(packet);
    List<Endpoint> ready =
        chain == null
            ? List.of()
            : chain.rules().endpoints().stream().filter(Endpoint::ready).toList();
    return !ready.isEmpty()
        && deliver(packet, ready.get(world.random.nextInt(ready.size())).address(), 0).isAccepted();
  }

  private static boolean isApiServer(IpAddress address) {
    return address.equals(Traffic.API_SERVER);
  }

  private boolean reachesApiServer() {
    ApiServer api = world.kubernetes.api;
    return proxy.hasRules()
        && api.isUp()
        && (api.host == null ? machine.isOnline() : reaches(api.host.machine));
  }

  private boolean reaches(Machine other) {
    return other == machine || world.connected(machine, other);
  }

  private boolean forwards() {
    return !machine.has(FaultPeriod.Kind.NOT_FORWARDING);
  }

  /** Handles a packet that a client has sent to this machine's MAC address. */
  Reply receive(Packet packet) {
    if (!world.reachesClients(machine)) {
      return Reply.NONE;
    }
    clientWatch.recordArrival(packet);
    return receive(packet, CLIENT_TTL, null);
  }

  private Reply receive(Packet packet, int ttl, @Nullable Machine sender) {
    ConnectionTable.Entry entry = conntrack.find(packet.protocol(), packet.tuple());
    if (entry != null) {
      return forward(packet, entry);
    }
    if (ring.searches(packet)) {
      int left = Math.min(ttl, ring.firstTtl());
      if (sender != null && ttl == left && ring.isUnexpected(sender)) {
        return Reply.NONE;
      } else if (left > SearchRules.WIDE_END) {
        Machine next = ring.next();
        return world.share(machine, next)
            ? traffic.kernel(next).receive(packet, left - 1, machine)
            : Reply.NONE;
      }
    }
    return podRules.holds(packet) ? Reply.NONE : admit(packet);
  }

  /** Handles the first packet of a conntrack entry. Only a packet that leaves creates the entry. */
  private Reply admit(Packet packet) {
    podRules.recordArrival(packet);
    KubeProxy.Chain chain = proxy.match(packet);
    IpAddress pod = translate(packet, chain);
    if (!forwards()) {
      return Reply.NONE;
    } else if (pod == null) {
      boolean rejects =
          chain != null && chain.rules().endpoints().stream().noneMatch(Endpoint::serving);
      return rejects ? Reply.RESET : Reply.NONE;
    }
    podRules.recordDeparture(packet, pod);
    int source = chain != null && chain.rules().local() ? 0 : traffic.nextNumber();
    return forward(packet, conntrack.add(packet.protocol(), packet.tuple(), pod, source));
  }

  /** Returns the pod that gets a new connection, or null if the packet goes to none. */
  private @Nullable IpAddress translate(Packet packet, KubeProxy.@Nullable Chain chain) {
    IpAddress diverted = podRules.divert(packet);
    if (diverted != null || chain == null || chain.usable().isEmpty()) {
      return diverted;
    }
    IpAddress pod = proxy.choose(chain, packet);
    return podRules.strands(packet, pod) ? null : pod;
  }

  private Reply forward(Packet packet, ConnectionTable.Entry entry) {
    Reply reply = forwards() ? deliver(packet, entry.pod, entry.source) : Reply.NONE;
    entry.record(packet, reply);
    if (forwards()) {
      clientWatch.recordForwarded(packet, reply);
    }
    return reply;
  }

  /** Sends a packet from this node to a pod's address, and returns what comes back. */
  Reply deliver(Packet packet, IpAddress address, int source) {
    Pod pod = reachablePod(address);
    if (pod == null) {
      return Reply.NONE;
    }
    PodSocket socket = new PodSocket(pod, pod.process, source);
    if (!pod.running || (packet.socket() != null && !packet.socket().equals(socket))) {
      return Reply.RESET;
    } else if (pod.node.machine.runsProcesses()) {
      return new Reply(Reply.Kind.ANSWER, machine, socket);
    }
    return packet.protocol() == Flow.UDP
        ? Reply.NONE
        : new Reply(Reply.Kind.ACKNOWLEDGMENT, machine, socket);
  }

  private @Nullable Pod reachablePod(IpAddress address) {
    Pod pod = traffic.podAt(address);
    if (pod == null || pod.node == node) {
      return pod;
    }
    Machine host = pod.node.machine;
    return reaches(host) && traffic.kernel(host).forwards() ? pod : null;
  }

  /** Returns whether a client that sends to this machine could get an answer from the pod now. */
  boolean serves(IpAddress address) {
    Pod pod = world.reachesClients(machine) && forwards() ? reachablePod(address) : null;
    return pod != null && pod.running && pod.node.machine.runsProcesses();
  }

  /** Returns whether some new clients would get an answer at the Service's node port here. */
  boolean nodePortWorks(LoadBalancer service) {
    for (IpAddress pod : proxy.usable(service)) {
      if (serves(pod)) {
        return true;
      }
    }
    return false;
  }
}
