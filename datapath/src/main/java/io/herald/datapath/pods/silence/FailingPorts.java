package io.herald.datapath.pods.silence;

import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.ProbeTarget;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides from a sample of the clients' SYNs which Service ports do not answer through this node.
 * The forwarding check probes such a port, to find out whether another node can serve it. A port
 * fails after {@link #REQUIRED_MISSES} unanswered or refused SYNs in a row, and until a client gets
 * an answer. Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class FailingPorts {

  private static final int REQUIRED_MISSES = 2;

  /** How long the misses of a port count after the latest one. The probes end at that time. */
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  /**
   * How long a port that has recovered cannot fail again. Otherwise a Service that answers only
   * some of its clients would change the plan every few seconds.
   */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

  private record Port(IpAddress address, int number) {
    static Port of(TcpConnection syn) {
      return new Port(syn.destination(), syn.destinationPort());
    }
  }

  private record Misses(int count, long latestAt) {}

  private final Map<Port, Misses> misses =
      new TreeMap<>(Comparator.comparing(Port::address).thenComparingInt(Port::number));
  private final Map<Port, Long> recoveredAt = new HashMap<>();
  private AddressMap<NodeRulesAddress> table = AddressMap.empty();

  public void updateTable(AddressMap<NodeRulesAddress> next) {
    table = next;
  }

  /** Returns whether a SYN goes to a port that should answer, and that can be probed. */
  public boolean covers(TcpConnection syn) {
    return covers(Port.of(syn));
  }

  private boolean covers(Port port) {
    NodeRulesAddress entry = table.get(port.address());
    return entry != null && entry.sampledPorts().contains(port.number());
  }

  /**
   * Records the results of some SYNs, and returns the ports that fail, in the order of their
   * addresses. One answered SYN outweighs all misses of its port.
   */
  public List<ProbeTarget> record(
      List<TcpConnection> syns, Predicate<TcpConnection> answered, long now) {
    recoveredAt.values().removeIf(at -> now - at >= QUIET_PERIOD.toNanos());
    misses.values().removeIf(known -> now - known.latestAt() >= LIFETIME.toNanos());
    List<Port> served = syns.stream().filter(answered).map(Port::of).toList();
    for (Port port : served) {
      if (fails(port)) {
        recoveredAt.put(port, now);
      }
    }
    for (TcpConnection syn : syns) {
      misses.merge(
          Port.of(syn),
          new Misses(1, now),
          (known, next) -> new Misses(Math.min(known.count() + 1, REQUIRED_MISSES), now));
    }
    served.forEach(misses::remove);
    misses.keySet().removeIf(port -> !covers(port));
    return misses.keySet().stream()
        .filter(this::fails)
        .map(port -> new ProbeTarget(port.address(), port.number(), Set.of()))
        .toList();
  }

  private boolean fails(Port port) {
    Misses known = misses.get(port);
    return known != null && known.count() >= REQUIRED_MISSES && !recoveredAt.containsKey(port);
  }
}
