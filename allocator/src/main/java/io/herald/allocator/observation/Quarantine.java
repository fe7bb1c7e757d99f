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
 * The pool addresses that must not be allocated, because a host on the network uses them.
 *
 * <ul>
 *   <li>A node's own address stays in quarantine while the node has it. If the node's speaker
 *       stops, its last report counts for the quarantine's duration ({@code
 *       AllocatorWiring.QUARANTINE}). A Service that has such an address already keeps it.
 *   <li>Another host's address stays in quarantine for that duration after the host's last ARP or
 *       NDP answer. While a Service waits for the address, it is probed about every 3 s, and
 *       released early if the host is gone ({@link QuarantinedAddress}).
 * </ul>
 *
 * <p>The quarantine is not replicated. A new allocator may allocate the address again, and the
 * owner's probe then finds the host again. Not thread-safe.
 */
public final class Quarantine {

  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  /**
   * How many quarantined addresses are probed at the same time. The number is small because
   * switches limit the rate of ARP frames.
   */
  private static final int MAX_ROUNDS = 3;

  private final LongSupplier nanoTime;
  private final Duration duration;
  private final Map<IpAddress, QuarantinedAddress> entries = new HashMap<>();
  private final NodeAddresses nodes;
  private Map<IpAddress, Occupant> ofNodes = Map.of();
  private long lastRound;

  /**
   * An ARP or NDP probe of a quarantined address, which the speaker of {@code node} is to send.
   *
   * @param link the name of the interface to send the probe on
   * @param round a number shared by the probes of one address that start together, by which late
   *     results are recognized
   */
  public record Probe(IpAddress address, String node, String link, long round) {}

  /**
   * Creates an empty quarantine.
   *
   * @param duration how long an address stays in quarantine after another host was last seen using
   *     it
   */
  public Quarantine(LongSupplier nanoTime, Duration duration) {
    this.nanoTime = nanoTime;
    this.duration = duration;
    nodes = new NodeAddresses(duration);
  }

  /** Quarantines an address that another host was seen using, or extends its quarantine. */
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
   * Returns the ARP or NDP probes of quarantined addresses that are due, and records them as
   * started. The caller sends them.
   *
   * @param awaited the addresses that Services wait for; no others are probed
   * @param probers the reports of the speakers that accept probe requests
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
   * Quarantines the pool addresses that nodes use themselves, and releases those that they no
   * longer use. A single-node cluster is exempt, since the node's own address is often the only one
   * that it can allocate. That address is then allocated only if its pool has no other.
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
                .log("a node uses an address of a pool, so that address is not allocated");
          }
        });
    ofNodes = next;
  }

  /**
   * Returns whether all Node objects describe the same machine. There can be several, because
   * renaming a machine leaves its old Node behind.
   */
  private static boolean isOneMachine(Collection<Node> nodes) {
    return nodes.size() < 2
        || (nodes.stream().noneMatch(node -> node.addresses().isEmpty())
            && nodes.stream().map(Node::addresses).distinct().count() == 1);
  }

  /** Returns the quarantined addresses that are used by hosts other than the cluster's nodes. */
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
