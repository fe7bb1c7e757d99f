package io.herald.lab.bench.cluster;

import io.herald.lab.bench.cluster.Grants.Grant;
import io.herald.lab.network.LabException;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.probe.RollCall;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Creates thousands of Services at once, and measures the time until all have an address and until
 * all addresses are answered.
 */
final class ManyAddresses {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(15);
  private static final double INTERVAL_MILLIS = 10;

  private final Workbench bench;
  private final NodesOnLan nodes;

  /**
   * The timings of the creation.
   *
   * @param createdSeconds from the first to the last creation
   * @param assignedSeconds from the last creation to the last address
   * @param answeredSeconds from the last creation until each address was answered
   */
  record Coming(
      int addresses, double createdSeconds, double assignedSeconds, double answeredSeconds) {}

  /**
   * The recovery from the loss of a node.
   *
   * @param addresses the number of addresses that the node had
   * @param answeredSeconds the time until other nodes had answered for each address
   */
  record Moved(int addresses, double answeredSeconds) {}

  private List<String> addresses = List.of();

  ManyAddresses(Workbench bench, NodesOnLan nodes) {
    this.bench = bench;
    this.nodes = nodes;
  }

  /** Creates the Services. */
  Coming come(int number) throws Exception {
    var names = LightServices.names(number);
    try (var given = bench.watch()) {
      long begun = System.nanoTime();
      bench.lightServices().create(names);
      long created = System.nanoTime();
      var grants = given.await(names, WAIT_TIMEOUT);
      addresses = grants.values().stream().map(Grant::address).toList();
      long assigned = grants.values().stream().mapToLong(Grant::at).max().orElse(created);
      long answered = last(hold(addresses, ""));
      return new Coming(
          number,
          seconds(begun, created),
          Math.max(0, seconds(created, assigned)),
          Math.max(0, seconds(created, answered)));
    }
  }

  /** Disconnects the node that has the most addresses. */
  Moved loseNode(UserCommand cut, UserCommand restore) {
    long since = System.nanoTime();
    hold(addresses, "");
    var most =
        nodes.ownersSince(since, addresses).entrySet().stream()
            .max(Comparator.comparingInt(entry -> entry.getValue().size()))
            .orElseThrow();
    var node = most.getKey();
    var lost = most.getValue();
    // The node's last answer marks the moment at which it was disconnected.
    var last =
        nodes.client().start(ProbeSpec.neighbor(nodes.addressOf(node)).every(INTERVAL_MILLIS));
    var answers = CompletableFuture.supplyAsync(() -> hold(lost, nodes.macOf(node)));
    try {
      cut.run(node, nodes.addressOf(node));
      var answered = answers.join();
      return new Moved(lost.size(), seconds(last.stop().longestGapStart(), last(answered)));
    } finally {
      restore.run(node, nodes.addressOf(node));
    }
  }

  private Map<String, Long> hold(Collection<String> asked, String notBy) {
    var answered = nodes.client().hold(new RollCall(asked, notBy, WAIT_TIMEOUT.toMillis()));
    if (answered.size() != asked.size()) {
      throw new LabException(
          "nobody answers for %d of %d addresses"
              .formatted(asked.size() - answered.size(), asked.size()));
    }
    return answered;
  }

  private static long last(Map<String, Long> answered) {
    return answered.values().stream().mapToLong(Long::longValue).max().orElseThrow();
  }

  private static double seconds(long from, long to) {
    return (to - from) / 1e9;
  }
}
