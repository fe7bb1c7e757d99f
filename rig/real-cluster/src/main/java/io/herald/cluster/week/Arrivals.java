package io.herald.cluster.week;

import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Observation.Probe;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Clients that keep arriving at the ports of Services, and probes of the same Services' node ports.
 * Not thread-safe.
 */
final class Arrivals implements AutoCloseable {
  /** The time between two clients of one port. */
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Most clients stay only this long, which keeps the load low. */
  private static final Duration SHORT_STAY = Duration.ofSeconds(4);

  /** One client in this many stays until the end. */
  private static final int STAYING = 8;

  private final List<ServicePort> ports;
  private final List<Node> nodes;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Visit>> visits = new ArrayList<>();
  private final List<CompletableFuture<Probe>> probes = new ArrayList<>();
  private final CompletableFuture<Void> arriving;
  private volatile boolean ending;

  Arrivals(Host client, List<ServicePort> ports, List<Node> nodes) {
    this.ports = ports;
    this.nodes = nodes;
    // A thread inherits its creator's network namespace, so all threads of the pool run in the
    // client's namespace.
    arriving = client.namespace().call(() -> CompletableFuture.runAsync(this::arrive, threads));
  }

  private void arrive() {
    var pause = INTERVAL.dividedBy((long) ports.size() * (nodes.size() + 1));
    for (int round = 0; !ending; round++) {
      for (var port : ports) {
        var kind = port.traffic() == Traffic.UDP ? Kind.FLOW : Kind.CONNECTION;
        start(port, kind, round % STAYING == 0 ? Duration.ofDays(1) : SHORT_STAY);
        Sleep.during(pause);
        for (var node : nodes) {
          probes.add(CompletableFuture.supplyAsync(() -> probe(port, node), threads));
          Sleep.during(pause);
        }
        if (port.traffic() == Traffic.AFFINITY && round % STAYING == 1) {
          start(port, Kind.SESSION, INTERVAL.multipliedBy(2 * STAYING));
        }
      }
    }
  }

  private void start(ServicePort port, Kind kind, Duration stay) {
    var until = Instant.now().plus(stay);
    var visitor = new Visitor(port, () -> !ending && Instant.now().isBefore(until));
    visits.add(CompletableFuture.supplyAsync(() -> visitor.visit(kind), threads));
  }

  private static Probe probe(ServicePort port, Node node) {
    var addresses = node.host().addresses();
    var address = Addresses.isIpv6(port.address()) ? addresses.ipv6() : addresses.ipv4();
    var begun = Instant.now();
    return new Probe(port, node.name(), begun, Visitor.probe(port, address, port.nodePort()));
  }

  /** Ends the arrivals, and waits until each client has left. Every socket has a timeout. */
  List<Visit> finish() {
    ending = true;
    arriving.join();
    return visits.stream().map(CompletableFuture::join).toList();
  }

  /** Returns the probes. Call it after {@link #finish}. */
  List<Probe> probes() {
    return probes.stream().map(CompletableFuture::join).toList();
  }

  @Override
  public void close() {
    ending = true;
    threads.shutdownNow();
  }
}
