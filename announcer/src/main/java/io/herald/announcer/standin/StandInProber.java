package io.herald.announcer.standin;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.probe.PendingProbe;
import io.herald.model.net.IpAddress;
import io.herald.packets.frame.ArpPacket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks by ARP or NDP that the nodes whose speaker is down are still up. {@link ProbeTurn} limits
 * the probes that a node gets, and {@link ProbeBudget} those that this speaker sends.
 */
final class StandInProber {

  /** After a longer pause of our own, we may have missed a reboot. */
  private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();

  /** The time between probes on a path that has never answered. */
  private static final long SILENT_INTERVAL = Duration.ofSeconds(10).toNanos();

  /** A node to which there is no path counts as silent after this time. */
  private static final long PATH_TIMEOUT = Duration.ofMillis(100).toNanos();

  private record Due(NeighborProbe probe, long at) {}

  private final Function<InetSocketAddress, PendingProbe> tcp;
  private final ProbeBudget budget;
  private final Executor thread;
  private final StandIn.Events events;
  private final Consumer<ProbedNode> answerRecent;
  private volatile Map<String, ProbedNode> nodes = Map.of();
  private long wakeAt = Long.MAX_VALUE;

  StandInProber(
      Function<InetSocketAddress, PendingProbe> tcp,
      ProbeBudget budget,
      Executor thread,
      StandIn.Events events,
      Consumer<ProbedNode> answerRecent) {
    this.tcp = tcp;
    this.budget = budget;
    this.thread = thread;
    this.events = events;
    this.answerRecent = answerRecent;
  }

  /** Replaces the probed nodes, and returns them in the given order. */
  List<ProbedNode> update(Collection<StandInTarget> all, long now) {
    Map<String, ProbedNode> next = new HashMap<>();
    for (StandInTarget target : all) {
      ProbedNode node = nodes.getOrDefault(target.node(), new ProbedNode(target, now));
      if (!node.target.turn().equals(target.turn())) {
        // Turns of the new schedule that are already past are skipped.
        node.probes.stream()
            .filter(probe -> !probe.isWaiting() && probe.due() - now < 0)
            .forEach(probe -> probe.pauseUntil(now));
      }
      node.update(target);
      next.put(target.node(), node);
    }
    nodes.values().stream()
        .filter(node -> !next.containsKey(node.target.node()))
        .forEach(node -> node.probes.forEach(NeighborProbe::close));
    nodes = next;
    return all.stream().map(target -> next.get(target.node())).toList();
  }

  long pump(Collection<? extends Port> ports, long now) {
    boolean paused = wakeAt != Long.MAX_VALUE && now - wakeAt > MAX_PAUSE;
    long next = Long.MAX_VALUE;
    List<Due> due = new ArrayList<>();
    for (ProbedNode node : nodes.values()) {
      if (paused && now - node.since > MAX_PAUSE) {
        giveUp(node);
      }
      if (!node.silent) {
        node.follow(ports, now);
        evaluate(node, now);
      }
      if (!node.silent) {
        node.probes.forEach(probe -> due.add(new Due(probe, dueAt(node, probe))));
        next = node.probes.isEmpty() ? Math.min(next, node.since + PATH_TIMEOUT) : next;
      }
    }
    due.sort(Comparator.comparing((Due one) -> !one.probe().isRetrying()).thenComparing(Due::at));
    for (Due one : due) {
      next = Math.min(next, one.at() - now > 0 ? one.at() : send(one.probe(), now));
    }
    wakeAt = next;
    return next;
  }

  private static long dueAt(ProbedNode node, NeighborProbe probe) {
    if (probe.isWaiting() || probe.isRetrying()) {
      return probe.due();
    }
    // VLANs share a switch port, so all ARP paths share the turns.
    List<NeighborProbe> sharing =
        probe.path.isArp()
            ? node.probes.stream().filter(other -> other.path.isArp()).toList()
            : List.of(probe);
    return node.since
        + node.target.turn().next(sharing.indexOf(probe), sharing.size(), probe.due() - node.since);
  }

  /** Returns when the probe needs attention again. */
  private long send(NeighborProbe probe, long now) {
    int unanswered = budget.unanswered(probe.path, now).size();
    long allowedAt = budget.nextAt(probe.path, !probe.isRetrying() && unanswered == 0, now);
    if (allowedAt - now > 0 && unanswered > 1) {
      // The budget was used up on this very path, so those probes count instead of a new one.
      probe.await(now);
    } else if (allowedAt - now > 0) {
      return allowedAt;
    } else {
      budget.probed(probe.path, now);
      probe.send(now);
    }
    return probe.due();
  }

  private void evaluate(ProbedNode node, long now) {
    for (NeighborProbe probe : node.probes) {
      if (probe.isWaiting() && now - probe.due() >= 0) {
        probe.timeOut(tcp, node.target.port(), now);
        if (probe.isSilent()) {
          probe.pauseUntil(now + SILENT_INTERVAL);
        } else if (probe.hasAnswered()) {
          selfTest(node, now);
        }
      }
    }
    if (node.probes.isEmpty() ? now - node.since >= PATH_TIMEOUT : node.isGone()) {
      giveUp(node);
    } else if (node.probes.stream().anyMatch(node::isPresumedUp)) {
      answerRecentOnce(node);
    }
  }

  /** Requests one of the node's addresses on a segment where another stand-in must reply. */
  private void selfTest(ProbedNode node, long now) {
    Optional<NeighborProbe> where =
        node.probes.stream()
            .filter(probe -> probe.path.isArp() && probe.hasEverAnswered())
            .filter(
                probe ->
                    node.target.otherStandIns().stream()
                        .anyMatch(other -> other.isOnLink(probe.path.target(0))))
            .findFirst();
    Optional<IpAddress> address =
        where.flatMap(
            probe ->
                node.target.addresses().keySet().stream()
                    .filter(ip -> ip.isIpv4() && node.target.announces(ip, probe.link))
                    .min(Comparator.naturalOrder()));
    if (where.isEmpty() || address.isEmpty()) {
      node.selfTest = Optional.empty();
      return;
    }
    StandInSelfTest test = node.selfTest.orElseGet(() -> new StandInSelfTest(now));
    node.selfTest = Optional.of(test);
    Port port = where.get().port;
    NeighborPath path = where.get().path;
    if (budget.nextAt(path, false, now) == now && test.startRequest(now)) {
      budget.spend(path, now);
      port.send(ArpPacket.request(port.mac(), path.source(), address.get()).encode());
    }
    test.reportOnce(
        now, passed -> events.selfTestFinished(node.target.node(), port.name(), passed));
  }

  /** Stops answering for a node, so that its addresses are taken over. */
  void giveUp(ProbedNode node) {
    if (!node.silent) {
      node.silent = true;
      node.probes.forEach(NeighborProbe::close);
      events.nodeAnswers(node.target.node(), false);
    }
  }

  private void answerRecentOnce(ProbedNode node) {
    if (!node.answeredRecent) {
      node.answeredRecent = true;
      answerRecent.accept(node);
    }
  }

  /** Handles a reply, on a capture thread. */
  void onReply(NeighborReply reply) {
    for (ProbedNode node : nodes.values()) {
      for (NeighborProbe probe : node.probes) {
        if (probe.onReply(reply) && !node.reportedUp) {
          // Report the first reply at once, because a takeover may be waiting for it.
          thread.execute(() -> reportUp(node));
        }
      }
    }
  }

  private void reportUp(ProbedNode node) {
    if (!node.reportedUp && !node.silent) {
      node.reportedUp = true;
      answerRecentOnce(node);
      events.nodeAnswers(node.target.node(), true);
    }
  }

  boolean isIdle() {
    return nodes.isEmpty();
  }
}
