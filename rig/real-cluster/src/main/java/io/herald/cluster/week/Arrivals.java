package io.herald.cluster.week;

import io.herald.cluster.spread.Greeting;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Observation.Probe;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients that keep arriving at the ports of Services, and probes of the same ports. Not
 * thread-safe.
 */
final class Arrivals implements AutoCloseable {
  /** The time between two clients of one port. */
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Most clients stay only this long, which keeps the load low. */
  private static final Duration SHORT_STAY = Duration.ofSeconds(4);

  /** One client in this many stays until the end. */
  private static final int STAYING = 8;

  private static final int PROBES_PER_CLIENT = 2;

  /** The node ports are tried if an address has not answered after this time. */
  private static final int LATE_MILLIS = 100;

  /**
   * A node port works if it answers this often in a row. If only some pods are dead, chance then
   * lets an address fail beside a working node port for a second about once in 100,000 times.
   */
  private static final int ANSWERS_IN_A_ROW = 3;

  private final Host client;
  private final List<ServicePort> ports;
  private final List<Node> nodes;
  private final Duration answerTimeout;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Visit>> visits = new ArrayList<>();
  private final List<CompletableFuture<Probe>> probes = new ArrayList<>();
  private final Sources sources;
  private final CompletableFuture<Void> arriving;
  private volatile boolean ending;

  Arrivals(Host client, List<ServicePort> ports, List<Node> nodes, Duration answerTimeout) {
    this.answerTimeout = answerTimeout;
    this.client = client;
    this.ports = ports;
    this.nodes = nodes;
    sources = new Sources(client);
    // A thread inherits its creator's network namespace, so all threads of the pool run in the
    // client's namespace.
    arriving = client.namespace().call(() -> CompletableFuture.runAsync(this::arrive, threads));
  }

  private void arrive() {
    var pause = INTERVAL.dividedBy((long) ports.size() * PROBES_PER_CLIENT);
    for (int round = 0; !ending; round++) {
      for (int i = 0; i < PROBES_PER_CLIENT; i++) {
        for (var port : ports) {
          probes.add(probe(port));
          if (i == 0) {
            arrive(port, round % STAYING);
          }
          Sleep.during(pause);
        }
      }
    }
  }

  private void arrive(ServicePort port, int turn) {
    start(port, port.kind(), turn == 0 ? Duration.ofDays(1) : SHORT_STAY);
    if (port.traffic() == Traffic.AFFINITY && turn == 1) {
      start(port, Kind.SESSION, INTERVAL.multipliedBy(2 * STAYING));
    }
  }

  private void start(ServicePort port, Kind kind, Duration stay) {
    var until = Instant.now().plus(stay);
    var visitor =
        new Visitor(
            port, kind, nodes, answerTimeout, () -> !ending && Instant.now().isBefore(until));
    visits.add(CompletableFuture.supplyAsync(visitor::visit, threads));
  }

  private CompletableFuture<Probe> probe(ServicePort port) {
    var begun = Instant.now();
    var answer =
        CompletableFuture.supplyAsync(
            () -> Conversation.greet(port.kind(), port.atAddress()), threads);
    return CompletableFuture.supplyAsync(
        () -> {
          var early =
              answer.copy().completeOnTimeout(Optional.empty(), LATE_MILLIS, TimeUnit.MILLISECONDS);
          var working = early.join().isPresent() ? Set.<String>of() : workingNodes(port);
          var owner = answer.join().flatMap(greeting -> owner(port, greeting));
          return new Probe(port, begun, answer.join().isPresent(), owner, working);
        },
        threads);
  }

  /** With direct server return, the pod sees the client's address, and cannot tell the node. */
  private Optional<String> owner(ServicePort port, Greeting greeting) {
    boolean direct = port.policy() == Policy.Cluster && greeting.isFrom(client);
    return direct ? Optional.empty() : Optional.of(greeting.entry(nodes));
  }

  private Set<String> workingNodes(ServicePort port) {
    var attempts =
        nodes.stream()
            .collect(
                Collectors.toMap(
                    Node::name,
                    node -> CompletableFuture.supplyAsync(() -> works(port, node), threads)));
    return attempts.keySet().stream()
        .filter(node -> attempts.get(node).join())
        .collect(Collectors.toSet());
  }

  private static boolean works(ServicePort port, Node node) {
    return IntStream.range(0, ANSWERS_IN_A_ROW)
        .allMatch(i -> Conversation.greet(port.kind(), port.at(node)).isPresent());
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
    sources.close();
  }
}
