package io.herald.allocator.observation;

import io.herald.actors.config.AddressPool;
import io.herald.actors.config.Configuration;
import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Node;
import io.herald.allocator.allocation.Occupant;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Addresses that hosts on the network use. A node's address stays in quarantine as long as the node
 * has it. Another host's address stays for a fixed time, since nothing reports when that host
 * leaves. Not thread-safe.
 */
public final class Quarantine {

  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  private final LongSupplier nanoTime;
  private final Duration duration;
  private final Map<IpAddress, Entry> entries = new HashMap<>();
  private final NodeAddresses nodes;
  private Map<IpAddress, Occupant> ofNodes = Map.of();

  private record Entry(Occupant occupant, long since) {}

  /** Creates a quarantine that keeps another host's address for {@code duration}. */
  public Quarantine(LongSupplier nanoTime, Duration duration) {
    this.nanoTime = nanoTime;
    this.duration = duration;
    nodes = new NodeAddresses(duration);
  }

  /** Records that another host was seen using the address. */
  public void add(IpAddress address, Occupant holder) {
    if (entries.put(address, new Entry(holder, nanoTime.getAsLong())) == null) {
      log.atWarn().addKeyValue("address", address).addKeyValue("holder", holder).log("quarantined");
    }
  }

  /**
   * Updates the nodes' addresses that are in a pool. A single-node cluster is exempt, since it
   * often has no other address to allocate (metallb#2700).
   */
  public void update(ClusterSnapshot now, Collection<SpeakerReport> speakers) {
    Map<IpAddress, Occupant> present =
        new HashMap<>(nodes.update(now.nodes(), speakers, nanoTime.getAsLong()));
    List<AddressPool> pools = now.configuration().map(Configuration::pools).orElse(List.of());
    present.keySet().removeIf(address -> pools.stream().noneMatch(pool -> pool.contains(address)));
    Map<IpAddress, Occupant> next =
        isOneMachine(now.nodes().values()) ? Map.of() : Map.copyOf(present);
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
    entries.values().removeIf(entry -> now - entry.since() >= duration.toNanos());
    Map<IpAddress, Occupant> all = new HashMap<>(ofNodes);
    entries.forEach((address, entry) -> all.put(address, entry.occupant()));
    return Map.copyOf(all);
  }
}
