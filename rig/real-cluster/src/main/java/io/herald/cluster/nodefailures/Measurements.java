package io.herald.cluster.nodefailures;

import io.herald.cluster.RealCluster;
import io.herald.cluster.updates.Conversations;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.ProcessSample;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Measures rows, one after the other, on one cluster. Each row undoes its fault. */
record Measurements(RealCluster cluster, WebServices services, PodWatch pods) {
  /**
   * The observation of a failure ends when the addresses have moved and no request was lost for
   * this long.
   */
  private static final Duration FINE = Duration.ofSeconds(5);

  /** How long clients must have been served before a fault. */
  private static final Duration BASELINE = Duration.ofSeconds(2);

  /** The end of a false alarm can be mistaken for a failure too. */
  private static final Duration AFTERMATH = Duration.ofSeconds(5);

  /** A speaker that has run for less time is still JIT-compiling its code. */
  private static final Duration WARM = Duration.ofMinutes(2);

  /** A new Service has been probed through every node by then. */
  private static final Duration FIRST_PROBES = Duration.ofSeconds(8);

  private static final Duration FAILURES_POLL = Duration.ofSeconds(1);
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

  /** Measures a failure of the node that {@link #awaitBaseline(Supplier)} has just returned. */
  Results.Failure failure(Row row, Node owner, Duration limit) {
    boolean allocator = allocates(owner);
    var undo = prepare(row, owner);
    var traffic = new Traffic(cluster.client(), owner, row.hasRequests());
    long since = System.nanoTime();
    pods.reset(since);
    undo.push(row.inject(cluster, services, owner));
    try {
      Sleep.during(FINE);
      while (System.nanoTime() - since < limit.toNanos()
          && !(traffic.wasFineFor(FINE) && traffic.allMovedSince(since))) {
        Sleep.during(POLL);
      }
      double watched = (System.nanoTime() - since) / 1e9;
      var seen = traffic.stop(since);
      var marks = pods.marks();
      Double eligible = row.measuresRecovery() ? recovery(row, owner, undo, limit) : null;
      return new Results.Failure(row, owner.name(), allocator, watched, seen, marks, eligible);
    } finally {
      undo.forEach(Runnable::run);
    }
  }

  /** Returns the actions that undo the preparation, last step first. */
  private Deque<Runnable> prepare(Row row, Node owner) {
    var undo = new ArrayDeque<Runnable>();
    row.prepare(cluster, services, owner).forEach(undo::push);
    if (!undo.isEmpty()) {
      Sleep.during(FIRST_PROBES);
    }
    return undo;
  }

  /**
   * Removes the cause of the node's failed check, and returns the seconds until the node is
   * eligible again.
   */
  private double recovery(Row row, Node node, Deque<Runnable> undo, Duration limit) {
    long since = System.nanoTime();
    if (row == Row.NO_RULES_THEN_NO_PROBES) {
      undo.push(Fault.FIREWALL.inject(cluster, cluster.nodes()));
    } else {
      undo.pop().run();
    }
    while (!services.isEligible(node)) {
      if (System.nanoTime() - since > limit.toNanos()) {
        return Double.POSITIVE_INFINITY;
      }
      Sleep.during(POLL);
    }
    return (System.nanoTime() - since) / 1e9;
  }

  Results.FalseAlarm falseAlarm(Row row) {
    var owner = awaitBaseline();
    var cleanUp = prepare(row, owner);
    var servers =
        Target.addresses().stream().map(to -> new InetSocketAddress(to, Target.ECHO_PORT)).toList();
    var connections = Conversations.open(cluster.clientHost(), servers, HELD_PER_ADDRESS);
    var traffic = new Traffic(cluster.client(), owner, row.hasRequests());
    long since = System.nanoTime();
    pods.reset(since);
    var undo = row.inject(cluster, services, owner);
    var probes = new ProbeCounter(cluster.nodes());
    var failed = new TreeSet<String>();
    for (long end = System.nanoTime() + row.length().toNanos(); end - System.nanoTime() > 0; ) {
      Sleep.during(FAILURES_POLL);
      failed.addAll(failedNodes(owner));
    }
    double rate = probes.stop();
    undo.run();
    Sleep.during(AFTERMATH);
    var seen = traffic.stop(since);
    var held = connections.end();
    cleanUp.forEach(Runnable::run);
    return new Results.FalseAlarm(
        row, owner.name(), seen, pods.marks(), held.held(), held.cut(), failed.size(), rate);
  }

  private static List<String> failedNodes(Node observer) {
    var state = SpeakerExpectations.ask(observer, "/state");
    return state.isBlank()
        ? List.of()
        : Json.read(state).path("failedNodes").findValuesAsText("node");
  }

  /** For each node, the percentage of one core that its speaker uses without any client. */
  Map<String, Double> rest() {
    awaitBaseline();
    for (var node : cluster.nodes()) {
      var started = cluster.machine(node).speaker().info().startInstant().orElseGet(Instant::now);
      Sleep.during(Duration.between(Instant.now(), started.plus(WARM)));
    }
    var percent = new LinkedHashMap<String, Double>();
    ProcessSample.watch(cluster.nodes(), node -> cluster.machine(node).speaker().pid(), REST)
        .forEach((node, usage) -> percent.put(node.name(), 100 * usage.cpuShare()));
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
    var traffic = new Traffic(cluster.client(), owner, true);
    long since = System.nanoTime();
    Sleep.during(BASELINE);
    return traffic.stop(since).stream().allMatch(seen -> seen.lost() == 0 && seen.moved() == null);
  }

  private static boolean allocates(Node node) {
    var state = SpeakerExpectations.ask(node, "/state");
    return !state.isBlank() && !Json.read(state).at("/allocator/pools").isEmpty();
  }
}
