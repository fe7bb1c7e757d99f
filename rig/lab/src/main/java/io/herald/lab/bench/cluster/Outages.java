package io.herald.lab.bench.cluster;

import io.herald.lab.Lab;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Measures what clients see during a disruption of the node or speaker that answers for an address.
 *
 * <p>One client uses a Service with a pod on every node, including the affected node. The other
 * measures how long the address itself is unreachable, so its requests go only to pods on other
 * nodes.
 */
final class Outages {
  private static final String SERVICE = "outage";
  private static final double INTERVAL_MILLIS = 20;

  /** The timeout is long enough for a retry against a busy web server. */
  private static final double TIMEOUT_MILLIS = 3000;

  /** The timeout of a user's request. */
  private static final double USERS_TIMEOUT_MILLIS = 1000;

  /** Kubernetes itself stops using a dead node's pods after 50 s. */
  private static final Duration USERS_WATCH = Duration.ofMinutes(1);

  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);

  /** How long to check that the address stays on its new node. */
  private static final Duration AFTERWARDS = Duration.ofSeconds(5);

  private final LoadBalancer balancer;
  private final Workbench bench;
  private final NodesOnLan nodes;
  private final Duration settle;
  private final String address;

  /**
   * Creates the Service.
   *
   * @param settle the pause between two events
   */
  Outages(LoadBalancer balancer, Workbench bench, NodesOnLan nodes, Duration settle) {
    this.balancer = balancer;
    this.bench = bench;
    this.nodes = nodes;
    this.settle = settle;
    bench.serviceWithChoice(SERVICE, bench.webServers().values());
    address = bench.awaitAddress(SERVICE);
  }

  /**
   * What clients that had resolved the address saw when its node was disconnected.
   *
   * @param address how long the address was unreachable
   * @param service the requests that users of the Service lost
   */
  record CutOff(ProbeResult address, Loss service) {}

  /**
   * The requests that users of a Service lose in the minute after a node with one of its pods is
   * cut off.
   *
   * @param requests how many they sent
   * @param failed how many had no answer within a second
   * @param lastFailedMillis when the last of these was sent, after the node's last answer
   */
  record Loss(int requests, int failed, double lastFailedMillis) {
    static Loss of(ProbeResult seen, long cutAt) {
      return new Loss(seen.sent(), seen.lost(), Math.max(0, (seen.lastLost() - cutAt) / 1e6));
    }
  }

  /**
   * Disconnects the address's node while two clients that have resolved the address send a request
   * every 20 ms.
   */
  CutOff nodeCutOff(UserCommand cut, UserCommand restore) {
    var node = settled();
    var users =
        nodes
            .client()
            .start(ProbeSpec.tcp(address, 80).every(INTERVAL_MILLIS).timeout(USERS_TIMEOUT_MILLIS));
    try {
      var outage = during(toOthers(), () -> cut.run(node, nodes.addressOf(node)));
      long cutAt = outage.longestGapStart();
      Sleep.until(cutAt + USERS_WATCH.toNanos());
      return new CutOff(outage, Loss.of(users.stop(), cutAt));
    } finally {
      restore.run(node, nodes.addressOf(node));
    }
  }

  /** Kills the speaker on the address's node while a client resolves the address every 20 ms. */
  ProbeResult speakerKilled(UserCommand kill) {
    var node = settled();
    return during(ProbeSpec.neighbor(address), () -> kill.run(node, nodes.addressOf(node)));
  }

  /**
   * Restarts all speakers while a client that has resolved the address sends a request every 20 ms.
   */
  ProbeResult restart() {
    settled();
    return during(toOthers(), balancer::restart);
  }

  private ProbeSpec toOthers() {
    return ProbeSpec.tcp(address, Workbench.CHOSEN);
  }

  private ProbeResult during(ProbeSpec spec, Runnable event) {
    var probe = nodes.client().start(spec.every(INTERVAL_MILLIS).timeout(TIMEOUT_MILLIS));
    event.run();
    probe.awaitAnswer(System.nanoTime(), WAIT_TIMEOUT);
    Sleep.during(AFTERWARDS);
    return probe.stop();
  }

  /**
   * Waits until all requests are answered and points the second port to other nodes. Returns the
   * node that answers.
   */
  private String settled() {
    balancer.awaitReady();
    bench.awaitWebServers();
    Sleep.during(settle);
    return Lab.poll(
        "one node that answers for " + address, Workbench.WAIT_TIMEOUT, this::leadElsewhere);
  }

  private Optional<String> leadElsewhere() {
    var owner = nodes.owner(address);
    owner.ifPresent(
        node ->
            bench.lead(
                SERVICE,
                bench.webServers().entrySet().stream()
                    .filter(entry -> !entry.getKey().equals(node))
                    .map(Map.Entry::getValue)
                    .map(Objects::requireNonNull)
                    .toList()));
    Sleep.during(Duration.ofSeconds(2));
    return nodes.owner(address).filter(node -> owner.filter(node::equals).isPresent());
  }
}
