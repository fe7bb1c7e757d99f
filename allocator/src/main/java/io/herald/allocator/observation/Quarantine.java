package io.herald.allocator.observation;

import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.allocator.allocation.Occupant;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Addresses that hosts on the network use. A node's address stays in quarantine as long as the node
 * has it. Another host's address is probed while a Service waits for it, and stays until that host
 * is gone, or until nothing has been heard of it for a fixed time. Not thread-safe.
 */
public final class Quarantine {

  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  /** This many addresses are probed at a time, since switches limit the rate of ARP frames. */
  private static final int MAX_ROUNDS = 3;

  private final LongSupplier nanoTime;
  private final Duration duration;
  private final Map<IpAddress, QuarantinedAddress> entries = new HashMap<>();
  private final NodeAddresses nodes;
  private Map<IpAddress, Occupant> ofNodes = Map.of();
  private long lastRound;

  /** A probe that the speaker of {@code node} is to make. */
  public record Probe(IpAddress address, String node, String link, long round) {}

  /** Creates a quarantine that keeps another host's address for {@code duration}. */
  public Quarantine(LongSupplier nanoTime, Duration duration) {
    this.nanoTime = nanoTime;
    this.duration = duration;
    nodes = new NodeAddresses(duration);
  }

  /** Records that another host was seen using the address. */
  public void add(Conflict conflict) {
    long now = nanoTime.getAsLong();
    IpAddress address = conflict.address();
    QuarantinedAddress entry = entries.get(address);
    if (entry == null) {
      entry = new QuarantinedAddress(address, conflict.mac(), now);
      entries.put(address, entry);
      log.atWarn()
          .addKeyValue("address", address)
          .addKeyValue("holder", entry.occupant())
          .log("quarantined");
    }
    entry.recordAnswer(conflict.node(), conflict.link(), conflict.mac(), now);
  }

  /**
   * Returns the probes that are due, and counts them as started.
   *
   * @param awaited the addresses that Services wait for
   * @param probers the reports of the speakers that can be asked
   */
  public List<Probe> startProbes(Set<IpAddress> awaited, Collection<SpeakerReport> probers) {
    long now = nanoTime.getAsLong();
    List<QuarantinedAddress> candidates =
        awaited.stream().flatMap(address -> Stream.ofNullable(entries.get(address))).toList();
    long running = candidates.stream().filter(entry -> entry.awaitsResult(now)).count();
    List<QuarantinedAddress> due =
        candidates.stream()
            .filter(entry -> entry.isDue(now))
            .sorted(
                Comparator.comparing((QuarantinedAddress entry) -> !entry.awaitsConfirmation(now))
                    .thenComparingLong(entry -> entry.roundStartedAt() - now))
            .limit(Math.max(0, MAX_ROUNDS - running))
            .toList();
    List<Probe> probes = new ArrayList<>();
    for (QuarantinedAddress entry : due) {
      probes.addAll(entry.startRound(++lastRound, probers, now));
    }
    return probes;
  }

  /** Records the result of a probe, and returns whether it has ended the address's quarantine. */
  public boolean recordProbe(AddressProbed report) {
    long now = nanoTime.getAsLong();
    QuarantinedAddress entry = entries.get(report.address());
    if (entry == null) {
      return false;
    }
    if (report.holder().isPresent()) {
      entry.recordAnswer(report.node(), report.link(), report.holder().get(), now);
      return false;
    }
    if (!entry.recordSilence(report, now)) {
      return false;
    }
    entries.remove(report.address());
    log.atInfo()
        .addKeyValue("address", report.address())
        .addKeyValue("prober", report.node())
        .log("the quarantine ends, because the other host no longer answers");
    return true;
  }

  /**
   * Updates the nodes' addresses that are in a pool. A single-node cluster is exempt, since it
   * often has no other address to allocate (metallb#2700).
   */
  public void update(ClusterSnapshot snapshot, Collection<SpeakerReport> speakers) {
    Map<IpAddress, Occupant> present =
        new HashMap<>(nodes.update(snapshot.nodes(), speakers, nanoTime.getAsLong()));
    List<AddressPool> pools = snapshot.configuration().map(Configuration::pools).orElse(List.of());
    present.keySet().removeIf(address -> pools.stream().noneMatch(pool -> pool.contains(address)));
    Map<IpAddress, Occupant> next =
        isOneMachine(snapshot.nodes().values()) ? Map.of() : Map.copyOf(present);
    next.forEach(
        (address, occupant) -> {
          if (!ofNodes.containsKey(address)) {
            log.atWarn()
                .addKeyValue("address", address)
                .addKeyValue("holder", occupant)
                .log("address of a pool on a node");
          }
        });
    ofNodes = next;
  }

  /** Whether all Nodes are one machine. A renamed machine leaves its old Node behind. */
  private static boolean isOneMachine(Collection<Node> nodes) {
    return nodes.size() < 2
        || (nodes.stream().noneMatch(node -> node.addresses().isEmpty())
            && nodes.stream().map(Node::addresses).distinct().count() == 1);
  }

  /** Returns the addresses of hosts that are not nodes. */
  public Set<IpAddress> ofOtherHosts() {
    return Set.copyOf(entries.keySet());
  }

  public Map<IpAddress, Occupant> addresses() {
    long now = nanoTime.getAsLong();
    entries.values().removeIf(entry -> now - entry.heardAt() >= duration.toNanos());
    Map<IpAddress, Occupant> all = new HashMap<>(ofNodes);
    entries.forEach((address, entry) -> all.put(address, entry.occupant()));
    return Map.copyOf(all);
  }
}
