package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.datapath.pods.PodKernel;
import io.herald.datapath.pods.ledger.Destination;
import io.herald.datapath.pods.ledger.Detour;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.script.DetourRules;
import io.herald.datapath.pods.script.HoldRules;
import io.herald.datapath.pods.script.SampleRules;
import io.herald.datapath.pods.script.SampleRules.Sample;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.AddressSet;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link DetourRules}, {@link HoldRules} and {@link SampleRules} as data, and a
 * speaker's access to conntrack. The rules outlive the speaker that has loaded them.
 */
final class SimulatedPodKernel implements PodKernel {
  private static final long SAMPLE_INTERVAL = 400 * MS;
  private static final long ARRIVAL_INTERVAL = 1000 * MS;
  private static final long RECORD_LIFETIME = SampleRules.LIFETIME.toNanos();

  private record Stranded(IpAddress client, IpAddress address, ServicePort port) {}

  private final Kernel kernel;
  private final Machine machine;
  private final Set<Stranded> stranded = new HashSet<>();
  private final Map<Destination, Long> limitedUntil = new HashMap<>();
  private final Map<Sample, Long> samples = new LinkedHashMap<>();
  private final Map<TcpConnection, Long> arrivals = new LinkedHashMap<>();
  private List<Detour> detours = List.of();
  private Set<HeldPort> held = Set.of();
  private Set<IpAddress> sampled = Set.of();
  private int link;
  private long renewedAt;
  private int probes;

  SimulatedPodKernel(Kernel kernel, Machine machine) {
    this.kernel = kernel;
    this.machine = machine;
  }

  void clear() {
    loadDetours(List.of());
    held = Set.of();
    sampled = Set.of();
    samples.clear();
    arrivals.clear();
  }

  // ---- what the rules do with packets

  private boolean isLeased() {
    return now() - renewedAt < LEASE.toNanos();
  }

  boolean holds(Packet packet) {
    return packet.isTcpData()
        && isLeased()
        && held.contains(new HeldPort(packet.address(), packet.tuple().destinationPort()));
  }

  private @Nullable Detour detourOf(Packet packet) {
    for (Detour detour : detours) {
      if (detour.address().equals(packet.address()) && packet.goesTo(detour.port())) {
        return isLeased() ? detour : null;
      }
    }
    return null;
  }

  /** Returns the pod that the rules choose before kube-proxy sees the packet, if they do. */
  @Nullable IpAddress divert(Packet packet) {
    Detour detour = detourOf(packet);
    if (detour == null || (detour.selective() && !stranded.contains(key(packet, detour)))) {
      return null;
    }
    int pods = detour.live().size();
    int chosen =
        detour.affinity()
            ? Math.floorMod(packet.tuple().source().hashCode(), pods)
            : machine.world.random.nextInt(pods);
    return detour.live().get(chosen).address();
  }

  /** Returns whether the rules drop a packet because kube-proxy has chosen a skipped pod. */
  boolean strands(Packet packet, IpAddress pod) {
    Detour detour = detourOf(packet);
    if (detour == null || detour.skipped().stream().noneMatch(each -> each.address().equals(pod))) {
      return false;
    }
    stranded.add(key(packet, detour));
    return true;
  }

  private static Stranded key(Packet packet, Detour detour) {
    return new Stranded(packet.tuple().source(), detour.address(), detour.port());
  }

  /** Sees a packet without a conntrack entry before it is translated. */
  void recordArrival(Packet packet) {
    if (isSampled(packet, packet.address(), ARRIVAL_INTERVAL)) {
      arrivals.putIfAbsent(packet.tuple(), now());
    }
  }

  /** Sees the first packet of a conntrack entry as it leaves for a pod. */
  void recordDeparture(Packet packet, IpAddress pod) {
    if (isSampled(packet, pod, SAMPLE_INTERVAL)) {
      samples.putIfAbsent(new Sample(link, packet.tuple()), now());
    }
  }

  private boolean isSampled(Packet packet, IpAddress target, long interval) {
    if (!packet.isSyn() || !sampled.contains(packet.address())) {
      return false;
    }
    var key = new Destination(packet.address(), packet.tuple().destinationPort(), target);
    if (now() < limitedUntil.getOrDefault(key, Long.MIN_VALUE)) {
      return false;
    }
    limitedUntil.put(key, now() + interval);
    return true;
  }

  // ---- what the speaker does

  @Override
  public long now() {
    return machine.world.now;
  }

  @Override
  public boolean loadDetours(List<Detour> next) {
    boolean replaced = !next.equals(detours) || (!next.isEmpty() && !isLeased());
    if (replaced) {
      detours = next;
      stranded.clear();
      machine.world.note(machine.name, "skips " + describe(next));
    }
    renewedAt = now();
    return replaced;
  }

  private static List<String> describe(List<Detour> detours) {
    return detours.stream()
        .flatMap(
            detour -> detour.skipped().stream().map(pod -> pod.address() + " " + detour.port()))
        .toList();
  }

  @Override
  public void loadHolds(Set<HeldPort> ports) {
    held = ports;
  }

  @Override
  public void loadSampling(AddressSet addresses, List<Link> links) {
    sampled = links.isEmpty() ? Set.of() : addresses;
    link = links.isEmpty() ? 0 : links.get(0).index();
  }

  @Override
  public Map<Sample, Duration> samples() {
    samples.values().removeIf(at -> now() - at >= RECORD_LIFETIME);
    Map<Sample, Duration> remaining = new LinkedHashMap<>();
    samples.forEach(
        (syn, at) -> remaining.put(syn, Duration.ofNanos(at + RECORD_LIFETIME - now())));
    return remaining;
  }

  @Override
  public Set<TcpConnection> arrivals() {
    arrivals.values().removeIf(at -> now() - at >= RECORD_LIFETIME);
    return new LinkedHashSet<>(arrivals.keySet());
  }

  @Override
  public Optional<TcpConnection> send(IpAddress pod, int port, boolean bareAck) {
    var tuple = new TcpConnection(IpAddress.parse(machine.host()), ++probes, pod, port);
    var probe = new Packet(Flow.TCP, tuple, null);
    Reply reply = kernel.deliver(probe, pod, 0);
    kernel
        .conntrack
        .add(Flow.TCP, tuple, pod, 0)
        .record(probe, bareAck && reply.isAccepted() ? Reply.RESET : reply);
    return Optional.of(tuple);
  }

  @Override
  public boolean tracksWithoutSyn() {
    return true;
  }

  @Override
  public Map<TcpConnection, Flow> find(Collection<TcpConnection> connections) {
    Map<TcpConnection, Flow> flows = new HashMap<>();
    for (TcpConnection connection : connections) {
      ConnectionTable.Entry entry = kernel.conntrack.find(Flow.TCP, connection);
      if (entry != null) {
        flows.put(connection, entry.flow());
      }
    }
    return flows;
  }

  @Override
  public void delete(Collection<TcpConnection> connections) {
    for (TcpConnection connection : connections) {
      ConnectionTable.Entry entry = kernel.conntrack.find(Flow.TCP, connection);
      if (entry != null) {
        entry.delete();
      }
    }
  }

  @Override
  public int sweep(Set<IpAddress> pods, Predicate<Flow> unwanted) {
    int deleted =
        kernel.conntrack.deleteIf(
            entry -> (pods.isEmpty() || pods.contains(entry.pod)) && unwanted.test(entry.flow()));
    if (deleted > 0) {
      machine.world.note(machine.name, "deletes " + deleted + " conntrack entries");
    }
    return deleted;
  }
}
