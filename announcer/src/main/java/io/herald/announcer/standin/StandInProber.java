package io.herald.announcer.standin;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.probe.PendingProbe;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks with ARP or NDP probes that the nodes whose speaker is down are still up, and ends the
 * stand-in for a node that has stopped replying. {@link ProbeTurn} limits the probes that one node
 * receives from all speakers, and {@link ProbeBudget} limits those that this speaker sends to all
 * nodes.
 */
final class StandInProber {

  /**
   * The longest pause of this process after which it continues to stand in for a node. During a
   * longer pause the node may have rebooted undetected, and a node that has just booted answers
   * probes but forwards no traffic.
   */
  private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();

  /**
   * The time between probes of a node's interface that has missed three in a row, while the node
   * still replies on another interface.
   */
  private static final long SILENT_INTERVAL = Duration.ofSeconds(10).toNanos();

  /**
   * The time after which a node counts as dead if this speaker has no interface from which to probe
   * it.
   */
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

  /**
   * Replaces the set of nodes to probe, and returns their states in the order of {@code all}. A
   * node that was already being probed keeps its state.
   */
  List<ProbedNode> update(Collection<StandInTarget> all, long now) {
    Map<String, ProbedNode> next = new HashMap<>();
    for (StandInTarget target : all) {
      ProbedNode node = nodes.getOrDefault(target.node(), new ProbedNode(target, now));
      if (!node.target.turn().equals(target.turn())) {
        // This speaker's time slots for probing the node have changed. Schedule the next probes
        // from the current time, so that new slots that lie in the past cause no extra probes.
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
        node.updateProbes(ports, now);
        evaluate(node, now);
      }
      if (!node.silent) {
        node.probes.forEach(probe -> due.add(new Due(probe, dueAt(node, probe))));
        next = node.probes.isEmpty() ? Math.min(next, node.since + PATH_TIMEOUT) : next;
      }
    }
    due.sort(
        Comparator.comparing((Due scheduled) -> !scheduled.probe().isRetrying())
            .thenComparing(Due::at));
    for (Due scheduled : due) {
      next =
          Math.min(next, scheduled.at() - now > 0 ? scheduled.at() : send(scheduled.probe(), now));
    }
    wakeAt = next;
    return next;
  }

  private static long dueAt(ProbedNode node, NeighborProbe probe) {
    if (probe.isWaiting() || probe.isRetrying()) {
      return probe.due();
    }
    // Let all ARP probes of the node share this speaker's time slots. Several of the node's
    // interfaces may be VLANs on one switch port, whose ARP rate limit applies to all of them
    // together.
    List<NeighborProbe> sharing =
        probe.path.isArp()
            ? node.probes.stream().filter(other -> other.path.isArp()).toList()
            : List.of(probe);
    return node.since
        + node.target.turn().next(sharing.indexOf(probe), sharing.size(), probe.due() - node.since);
  }

  /**
   * Sends a probe if the rate limit allows it. Returns the time at which the wait for the reply
   * ends or, if the probe was held back, the time at which it may be sent.
   */
  private long send(NeighborProbe probe, long now) {
    int unanswered = budget.unanswered(probe.path, now).size();
    long allowedAt = budget.nextAt(probe.path, !probe.isRetrying() && unanswered == 0, now);
    if (allowedAt - now > 0 && unanswered > 1) {
      // Wait for a reply without sending. The rate limit is used up, but at least two recent probes
      // of the same interface are still unanswered, so they count in place of a new one.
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
        }
      }
    }
    if (node.probes.isEmpty() ? now - node.since >= PATH_TIMEOUT : node.isGone()) {
      giveUp(node);
    } else if (node.probes.stream().anyMatch(node::isPresumedUp)) {
      answerRecentOnce(node);
    }
  }

  /**
   * Stops probing a node and answering for it, and reports that it does not answer, so that
   * standbys take its addresses over.
   */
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

  /**
   * Passes a captured ARP or NDP reply to the probes that it may answer. This method runs on a
   * capture thread.
   */
  void onReply(NeighborReply reply) {
    for (ProbedNode node : nodes.values()) {
      for (NeighborProbe probe : node.probes) {
        if (probe.onReply(reply) && !node.reportedUp) {
          // Report at once that the node is up when its first reply arrives, because the decision
          // whether to take over its addresses may be waiting for that.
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
