package io.herald.announcer.standin;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link StandInSelfTest} for each node that this speaker begins to stand in for as a
 * standby, and reports the results. The tests take turns, so that the rate of their packets does
 * not grow with the number of nodes.
 *
 * <p>{@link #update} and {@link #pump} must be called on the same thread. Replies may arrive on any
 * thread.
 */
final class SelfTests {
  private static final Logger log = LoggerFactory.getLogger(SelfTests.class);

  /** The interface, the address and the other speakers' interfaces with which a node is tested. */
  private record Setup(NeighborProbe probe, IpAddress address, List<Link> peers) {}

  private final ProbeBudget budget;
  private final Executor thread;
  private final StandIn.Events events;
  private List<ProbedNode> nodes = List.of();
  private long nextTurnAt = Long.MIN_VALUE;

  SelfTests(ProbeBudget budget, Executor thread, StandIn.Events events) {
    this.budget = budget;
    this.thread = thread;
    this.events = events;
  }

  void update(List<ProbedNode> next, long now) {
    nodes = next;
    for (ProbedNode node : nodes) {
      node.selfTest =
          node.target.otherStandIns().isEmpty()
              ? Optional.empty()
              : node.selfTest.or(() -> Optional.of(new StandInSelfTest(now)));
    }
  }

  /** Sends the request that is due, if any, and returns the time of the next one. */
  long pump(long now) {
    long next = Long.MAX_VALUE;
    for (ProbedNode node : nodes) {
      Optional<StandInSelfTest> test = node.selfTest.filter(it -> it.dueAt() != Long.MAX_VALUE);
      Optional<Setup> setup = test.flatMap(unused -> setup(node));
      if (setup.isPresent()) {
        next = Math.min(next, sendIfDue(node, test.orElseThrow(), setup.get(), now));
      }
    }
    return next;
  }

  private long sendIfDue(ProbedNode node, StandInSelfTest test, Setup setup, long now) {
    NeighborProbe probe = setup.probe();
    long due = Math.max(Math.max(test.dueAt(), nextTurnAt), budget.nextAt(probe.path, false, now));
    if (due > now) {
      return due;
    }
    if (test.hasJustStalled()) {
      log.atInfo()
          .addKeyValue("node", node.target.node())
          .addKeyValue("link", probe.port.name())
          .log("no speaker responds to the test of stand-in replies; standing in without it");
    }
    budget.spend(probe.path, now);
    nextTurnAt = now + StandInSelfTest.INTERVAL;
    Link peer = setup.peers().get(test.failedRequests() % setup.peers().size());
    test.send(probe, setup.address(), peer.mac(), now);
    return nextTurnAt;
  }

  /**
   * Returns how to test the replies on behalf of a node. The result is empty unless the node seems
   * to be up on a segment where it has an IPv4 address to announce, and where another stand-in is.
   */
  private static Optional<Setup> setup(ProbedNode node) {
    return node.probes.stream()
        .filter(probe -> !node.silent && probe.path.isArp())
        .filter(probe -> probe.hasAnswered() || probe.mayAnswer())
        .sorted(Comparator.comparing(probe -> !probe.hasEverAnswered()))
        .flatMap(probe -> setup(node.target, probe).stream())
        .findFirst();
  }

  private static Optional<Setup> setup(StandInTarget target, NeighborProbe probe) {
    List<Link> peers =
        target.otherStandIns().stream()
            .filter(other -> other.isOnLink(probe.path.target(0)))
            .toList();
    return target.addresses().keySet().stream()
        .filter(address -> !peers.isEmpty() && address.isIpv4())
        .filter(address -> target.announces(address, probe.link))
        .min(Comparator.naturalOrder())
        .map(address -> new Setup(probe, address, peers));
  }

  /** Handles another speaker's reply on behalf of {@code node}, which arrived on {@code port}. */
  void onReply(ProbedNode node, Port port) {
    node.selfTest.ifPresent(
        test -> {
          test.onReply();
          report(node, test, port);
        });
  }

  void onControlReply(ProbedNode node, Port port, IpAddress address, long now) {
    node.selfTest.ifPresent(
        test -> {
          test.onControlReply(address, now);
          report(node, test, port);
        });
  }

  private void report(ProbedNode node, StandInSelfTest test, Port port) {
    test.takeResult()
        .ifPresent(
            passed ->
                thread.execute(
                    () -> events.selfTestFinished(node.target.node(), port.name(), passed)));
  }
}
