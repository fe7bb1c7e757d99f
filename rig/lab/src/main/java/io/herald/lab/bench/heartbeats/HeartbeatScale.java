package io.herald.lab.bench.heartbeats;

import io.herald.health.heartbeat.HeartbeatService;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.heartbeat.HeartbeatStats;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Namespace;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs many heartbeat services in one process, on the loopback interface of a namespace. The node
 * with the most links is measured, using the processor time of its thread. The other nodes send
 * heartbeats only to that node, so that they do not compete with it for the processor.
 */
final class HeartbeatScale {
  private static final int PORT = 7946;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final MeshKeys KEYS =
      MeshKeys.of(MeshKey.derive("a secret for a benchmark".getBytes(StandardCharsets.US_ASCII)));

  private final Namespace where;
  private final Duration window;

  /**
   * @param where the namespace whose loopback interface is used
   * @param window the duration of the measurement
   */
  HeartbeatScale(Namespace where, Duration window) {
    this.where = where;
    this.window = window;
  }

  HeartbeatCost measure(int nodes, boolean everyone) {
    // Threads and sockets that a thread in the namespace creates also belong to the namespace.
    return where.call(() -> measureHere(nodes, everyone));
  }

  private HeartbeatCost measureHere(int nodes, boolean everyone) throws IOException {
    var graph = graph(nodes, everyone);
    var tested = graph.busiest();
    var suspicions = new LongAdder();
    var services = new HashMap<InetSocketAddress, HeartbeatService>();
    try {
      for (var node : graph.peers().keySet()) {
        var service =
            HeartbeatService.start(
                node,
                services.size() + 1,
                KEYS,
                HeartbeatSettings.DEFAULTS,
                seen -> count(seen, suspicions));
        services.put(node, service);
        service.updatePeers(peers(graph, node, tested));
      }
      Sleep.during(WARM_UP);
      suspicions.reset();
      return count(services.get(tested), graph, everyone, suspicions);
    } finally {
      services.values().forEach(HeartbeatService::close);
    }
  }

  private static PeerSet peers(WatchGraph graph, InetSocketAddress node, InetSocketAddress tested) {
    return node.equals(tested)
        ? graph.peers().get(node)
        : new PeerSet(Set.of(tested), graph.watches(node, tested) ? Set.of(tested) : Set.of());
  }

  private static void count(Observation seen, LongAdder suspicions) {
    if (seen instanceof Observation.Suspected) {
      suspicions.increment();
    }
  }

  private HeartbeatCost count(
      HeartbeatService tested, WatchGraph graph, boolean everyone, LongAdder suspicions) {
    var threads = ManagementFactory.getThreadMXBean();
    HeartbeatStats before = tested.stats();
    var thread = new CompletableFuture<Long>();
    tested.withPeers(peers -> thread.complete(Thread.currentThread().getId()));
    long threadId = thread.orTimeout(1, TimeUnit.MINUTES).join();
    long cpu = threads.getThreadCpuTime(threadId);
    long start = System.nanoTime();
    Sleep.during(window);
    double elapsed = (System.nanoTime() - start) / 1e9;
    double share = (threads.getThreadCpuTime(threadId) - cpu) / 1e9 / elapsed;
    HeartbeatStats after = tested.stats();
    long links =
        tested.peers().toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join().stream()
            .filter(peer -> peer.watched() || peer.watchesUs())
            .count();
    return new HeartbeatCost(
        graph.peers().size(),
        everyone,
        graph.medianLinks(),
        links,
        (after.sent() - before.sent()) / elapsed,
        (after.received() - before.received()) / elapsed,
        share,
        suspicions.sum());
  }

  private static WatchGraph graph(int nodes, boolean everyone) {
    var names = IntStream.rangeClosed(1, nodes).mapToObj(node -> "127.46.1." + node).toList();
    var addresses = names.stream().map(HeartbeatScale::address).collect(Collectors.toSet());
    return everyone
        ? WatchGraph.ofEveryone(addresses)
        : WatchGraph.of(PlacedServices.on(names), addresses, HeartbeatScale::address);
  }

  private static InetSocketAddress address(String name) {
    return new InetSocketAddress(Addresses.parse(name), PORT);
  }
}
