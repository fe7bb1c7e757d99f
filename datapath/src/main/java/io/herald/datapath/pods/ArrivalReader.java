package io.herald.datapath.pods;

import io.herald.datapath.pods.script.SampleRules;
import io.herald.datapath.pods.silence.FailingPorts;
import io.herald.model.net.Flow;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.ProbeTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the arriving SYNs that {@link SampleRules} has recorded, asks conntrack at the next reading
 * whether they were answered, and gives the results to {@link FailingPorts}. Not thread-safe.
 */
final class ArrivalReader {

  /**
   * The shortest time between two readings. A client repeats a lost SYN after a second, so a single
   * lost packet does not count.
   */
  private static final Duration INTERVAL = Duration.ofMillis(1500);

  private final PodKernel kernel;
  private final FailingPorts ports = new FailingPorts();
  private Set<TcpConnection> seen = Set.of();
  private List<TcpConnection> pending = List.of();
  private List<ProbeTarget> failing = List.of();
  private long readAt;

  ArrivalReader(PodKernel kernel) {
    this.kernel = kernel;
    readAt = kernel.now();
  }

  void updateTable(AddressMap<NodeRulesAddress> table) {
    ports.updateTable(table);
  }

  /** Reads the kernel's records if that is due, and returns the ports whose clients fail. */
  List<ProbeTarget> read(long now) throws IOException {
    if (now - readAt >= INTERVAL.toNanos()) {
      // Skip SYNs that have waited for too long, because conntrack soon forgets closed connections.
      List<TcpConnection> due = now - readAt < SampleRules.LIFETIME.toNanos() ? pending : List.of();
      Map<TcpConnection, Flow> flows = kernel.find(due);
      // A SYN has no entry if this node has dropped it, or if the pod has refused it.
      failing = ports.record(due, syn -> flows.containsKey(syn) && flows.get(syn).answered(), now);
      pending = List.of();
      Set<TcpConnection> recorded = kernel.arrivals();
      pending = recorded.stream().filter(syn -> !seen.contains(syn) && ports.covers(syn)).toList();
      seen = recorded;
      readAt = now;
    }
    return failing;
  }
}
