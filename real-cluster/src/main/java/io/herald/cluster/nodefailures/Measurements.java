package io.herald.cluster.nodefailures;

import io.herald.cluster.RealCluster;
import io.herald.cluster.updates.Conversations;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.Json;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Measures rows, one after the other, on one cluster. Each row undoes its fault. */
record Measurements(RealCluster cluster, WebServices services, PodWatch pods) {
  /** A failure's watch ends when the addresses have moved and no request was lost for this long. */
  private static final Duration FINE = Duration.ofSeconds(5);

  /** How long clients must have been served before a fault. */
  private static final Duration BASELINE = Duration.ofSeconds(2);

  /** The end of a false alarm can be mistaken for a failure too. */
  private static final Duration AFTERMATH = Duration.ofSeconds(5);

  /** A younger speaker is still compiling its code. */
  private static final Duration WARM = Duration.ofMinutes(2);

  private static final Duration REST = Duration.ofSeconds(40);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int HELD_PER_ADDRESS = 6;

  /**
   * @param limit how long to watch if the clients do not recover
   */
  Results.Failure failure(Row row, Duration limit) {
    return failure(row, awaitBaseline(), limit);
  }

  /** The same for the node that {@link #awaitBaseline(Supplier)} has just returned. */
  Results.Failure failure(Row row, Node owner, Duration limit) {
    boolean allocator = allocates(owner);
    var traffic = new Traffic(cluster.client(), owner);
    long since = System.nanoTime();
    pods.reset(since);
    var undo = row.inject(cluster, services, owner);
    try {
      sleep(FINE);
      while (System.nanoTime() - since < limit.toNanos()
          && !(traffic.wasFineFor(FINE) && traffic.allMovedSince(since))) {
        sleep(POLL);
      }
      double watched = (System.nanoTime() - since) / 1e9;
      return new Results.Failure(
          row, owner.name(), allocator, watched, traffic.stop(since), pods.marks());
    } finally {
      undo.run();
    }
  }

  Results.FalseAlarm falseAlarm(Row row) {
    var owner = awaitBaseline();
    var servers =
        Target.addresses().stream().map(to -> new InetSocketAddress(to, Target.ECHO_PORT)).toList();
    var connections = Conversations.open(cluster.clientHost(), servers, HELD_PER_ADDRESS);
    var traffic = new Traffic(cluster.client(), owner);
    long since = System.nanoTime();
    pods.reset(since);
    var undo = row.inject(cluster, services, owner);
    sleep(row.length());
    undo.run();
    sleep(AFTERMATH);
    var seen = traffic.stop(since);
    var held = connections.end();
    return new Results.FalseAlarm(row, owner.name(), seen, pods.marks(), held.held(), held.cut());
  }

  /** For each node, the percentage of one core that its speaker uses without any client. */
  Map<String, Double> rest() {
    awaitBaseline();
    var speakers = cluster.nodes().stream().map(node -> cluster.machine(node).speaker()).toList();
    for (var speaker : speakers) {
      var started = speaker.info().startInstant().orElseGet(Instant::now);
      sleep(Duration.between(Instant.now(), started.plus(WARM)));
    }
    var before = speakers.stream().map(Measurements::cpuTime).toList();
    long since = System.nanoTime();
    sleep(REST);
    var percent = new LinkedHashMap<String, Double>();
    for (int i = 0; i < speakers.size(); i++) {
      var used = cpuTime(speakers.get(i)).minus(before.get(i));
      percent.put(
          cluster.nodes().get(i).name(), 100.0 * used.toNanos() / (System.nanoTime() - since));
    }
    return percent;
  }

  private Node awaitBaseline() {
    return awaitBaseline(services::gatherOnOneNode);
  }

  /** Waits until one node announces all addresses and no request is lost; returns that node. */
  Node awaitBaseline(Supplier<Node> gather) {
    return Lab.poll(
        "one node that serves all addresses without loss",
        RECOVERY_TIMEOUT,
        () -> Optional.of(gather.get()).filter(this::servesAll));
  }

  private boolean servesAll(Node owner) {
    // After a planned move, caches may still hold the former node's MAC address. A node without
    // rules would route IPv6 clients there and redirect them, which hides the fault.
    var flush = Target.addresses().stream().map(address -> "neigh flush to " + address).toList();
    owner.namespace().ip(flush);
    cluster.clientHost().namespace().ip(flush);
    var traffic = new Traffic(cluster.client(), owner);
    long since = System.nanoTime();
    sleep(BASELINE);
    return traffic.stop(since).stream().allMatch(seen -> seen.lost() == 0 && seen.moved() == null);
  }

  private static boolean allocates(Node node) {
    var state = SpeakerExpectations.ask(node, "/state");
    return !state.isBlank() && !Json.read(state).at("/allocator/pools").isEmpty();
  }

  private static Duration cpuTime(ProcessHandle speaker) {
    return speaker
        .info()
        .totalCpuDuration()
        .orElseThrow(() -> new LabException("a speaker ended while it was at rest"));
  }

  private static void sleep(Duration length) {
    long end = System.nanoTime() + length.toNanos();
    // parkNanos may return early.
    while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
