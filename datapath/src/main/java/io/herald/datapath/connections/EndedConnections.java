package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.VacatedAddresses;
import io.herald.datapath.connections.script.ProgramMaps;
import io.herald.datapath.kernel.BpfMap;
import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.Plan;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the eBPF program forget the connections whose pods have ended on this node. With policy
 * {@code Local}, their packets would otherwise keep coming back here, where no pod can answer them.
 * The announcing node then keeps those packets, and its pod resets or continues the connections.
 *
 * <p>A connection stays while conntrack knows it, because kube-proxy, unlike Cilium, goes on
 * serving a pod that has left its Service. The work has its own thread, so that it never delays a
 * change of the ring. Thread-safe.
 */
final class EndedConnections implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EndedConnections.class);

  // The pause after a reading is 20 times its duration, within these bounds. The upper one matters
  // if the process was stopped during the reading.
  private static final int PAUSE_FACTOR = 20;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private static final int PING_TIMEOUT_MILLIS = 1000;

  private final String node;
  private final Path folder;
  private final Loop loop = new Loop("herald-ended", this::round);
  private volatile List<NodeRulesAddress> table = List.of();
  private volatile Plan plan = Plan.EMPTY;

  /** Creates an instance for the program that is pinned in a folder, now or later. */
  EndedConnections(String node, Path folder) {
    this.node = node;
    this.folder = folder;
  }

  void start() {
    loop.start();
  }

  void updateTable(List<NodeRulesAddress> next) {
    table = next;
    loop.wake();
  }

  void updatePlan(Plan next) {
    plan = next;
    loop.wake();
  }

  private void round(Progress progress) throws InterruptedException {
    Map<IpAddress, Set<IpAddress>> vacated =
        Files.exists(folder) ? VacatedAddresses.of(node, table, plan) : Map.of();
    if (vacated.isEmpty()) {
      progress.markIdle();
      LockSupport.park(this);
      return;
    }
    Map<IpAddress, Boolean> silent = new HashMap<>();
    Predicate<IpAddress> hasEnded =
        address ->
            silent.computeIfAbsent(
                address, any -> vacated.get(address).stream().allMatch(EndedConnections::isSilent));
    long reading = 0;
    try {
      for (IpFamily family : IpFamily.values()) {
        for (BpfMapType type : ProgramMaps.connections(family)) {
          try (BpfMap map = BpfMap.openPinned(folder, type)) {
            long begun = System.nanoTime();
            Map<TcpConnection, ByteBuffer> keys = untracked(map, family, vacated.keySet());
            reading += System.nanoTime() - begun;
            for (Map.Entry<TcpConnection, ByteBuffer> key : keys.entrySet()) {
              if (hasEnded.test(key.getKey().destination())) {
                map.remove(key.getValue());
              }
            }
          }
        }
      }
    } catch (IOException e) {
      log.debug("cannot delete the eBPF program's ended connections", e);
    }
    progress.markIdle();
    TimeUnit.NANOSECONDS.sleep(
        Math.max(MIN_PAUSE.toNanos(), Math.min(PAUSE_FACTOR * reading, MAX_PAUSE.toNanos())));
  }

  /** Returns a map's connections to some addresses that conntrack lacks, each with its key. */
  private static Map<TcpConnection, ByteBuffer> untracked(
      BpfMap map, IpFamily family, Set<IpAddress> addresses) throws IOException {
    Map<TcpConnection, ByteBuffer> keys = new HashMap<>();
    map.keys(key -> addresses.contains(ProgramMaps.connection(key, family).destination()))
        .forEach(key -> keys.put(ProgramMaps.connection(key, family), key));
    keys.keySet().removeAll(Conntrack.find(keys.keySet()).keySet());
    return keys;
  }

  /** A running pod answers a ping from its own node, which no NetworkPolicy can forbid. */
  private static boolean isSilent(IpAddress pod) {
    try {
      return !pod.toInetAddress().isReachable(PING_TIMEOUT_MILLIS);
    } catch (IOException e) {
      // Cilium drops a ping for a pod that it no longer has, which IPv6 reports as an error.
      log.debug("a ping for a pod was not sent", e);
      return true;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
