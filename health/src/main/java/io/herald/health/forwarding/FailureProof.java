package io.herald.health.forwarding;

import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Decides whether this node gives up its addresses when the other speakers' probes through it go
 * unanswered. That is only a suspicion, because a firewall may be dropping nothing but the probes.
 *
 * <p>The node <i>confirms</i> the suspicion if its own connections to the probed Services have
 * stopped working too, or if its own probes no longer get through its interface. A firewall against
 * the others' probes causes neither. Nor does a kernel that has only stopped forwarding, which
 * {@link UnansweredClients} proves instead.
 *
 * <table>
 *   <caption>When the node fails the forwarding check</caption>
 *   <tr><th>The suspicion is<th>Connections survive a move<th>A move cuts connections
 *   <tr><td>Confirmed<td>At once<td>After the time that proves a failure
 *   <tr><td>Not confirmed<td>After {@link #RING_DELAY}<td>When the clients prove it
 * </table>
 *
 * <p>Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class FailureProof {

  /**
   * How long the other speakers need to report that they can no longer pass packets to this node. A
   * firewall that drops the probes may drop those packets too.
   */
  private static final Duration RING_DELAY = Duration.ofSeconds(3);

  /** The time between this node's own connections, until the first one has succeeded. */
  private static final Duration FIRST_CONTACT_INTERVAL = Duration.ofSeconds(30);

  /** The time between this node's own connections while it is suspected. */
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private record Seen(SpeakerReport report, long at) {}

  private final Duration proof;

  /** The last report of each speaker that could recently pass packets to this node. */
  private final Map<String, Seen> passing = new HashMap<>();

  private OptionalLong attemptedAt = OptionalLong.empty();
  private boolean connecting;

  private boolean hasConnected;

  /**
   * How many connections have failed while the node was not suspected, before any has succeeded.
   * Repeated failures mean that a firewall forbids them, so they confirm nothing. A single failure
   * is not enough to assume a firewall, because a speaker that starts on a broken node learns of
   * the suspicion only later.
   */
  private int unexplainedFailures;

  private boolean cannotConnect;
  private boolean apiServerDown;
  private OptionalLong suspectedSince = OptionalLong.empty();
  private OptionalLong confirmedSince = OptionalLong.empty();
  private boolean failed;

  FailureProof(Duration proof) {
    this.proof = proof;
  }

  /**
   * Returns the Services to which this node should connect now, which is usually none. The caller
   * must pass the result to {@link #recordConnection}.
   */
  List<ProbeTarget> startConnection(Topology topology, long now) {
    boolean suspected = suspectedSince.isPresent();
    Duration interval = suspected ? INTERVAL : FIRST_CONTACT_INTERVAL;
    if (connecting
        || failed
        || (hasConnected && !suspected)
        || topology.apiServer().isEmpty()
        || (attemptedAt.isPresent() && now - attemptedAt.getAsLong() < interval.toNanos())) {
      return List.of();
    }
    connecting = true;
    attemptedAt = OptionalLong.of(now);
    // An address that another node announces would answer through that node, so it is left out.
    return topology.plan().probeTargets().stream()
        .filter(
            target ->
                target.apiServer()
                    || (suspected && topology.announces(topology.self(), target.address())))
        .toList();
  }

  /** Records whether any of the Services has accepted this node's connection. */
  void recordConnection(boolean accepted) {
    connecting = false;
    hasConnected |= accepted;
    unexplainedFailures += hasConnected || suspectedSince.isPresent() ? 0 : 1;
    cannotConnect =
        !accepted && suspectedSince.isPresent() && (hasConnected || unexplainedFailures < 2);
  }

  /**
   * Records whether the API server seems to have gone down after the suspicion began. This node's
   * own connections and probes then fail too, which confirms nothing.
   */
  void setApiServerDown(boolean down) {
    apiServerDown = down;
  }

  /**
   * Decides again. A node that has failed stays so until the suspicion ends.
   *
   * @param suspected whether the other speakers' probes through this node go unanswered
   * @param linkSilent whether this node's own probes through all other nodes go unanswered
   */
  void update(Topology topology, boolean suspected, boolean linkSilent, long now) {
    recordRings(topology, now);
    suspectedSince = since(suspectedSince, suspected, now);
    cannotConnect &= suspected;
    confirmedSince =
        since(confirmedSince, suspected && !apiServerDown && (cannotConnect || linkSilent), now);
    if (!suspected || failed) {
      failed = suspected;
    } else if (confirmedSince.isPresent()) {
      failed = hasLasted(confirmedSince, proof, now) || isHarmless(topology, earlier(topology));
    } else {
      failed =
          hasLasted(suspectedSince, RING_DELAY, now) && isHarmless(topology, topology.reports());
    }
  }

  boolean hasFailed() {
    return failed;
  }

  /** Returns whether a suspicion has lasted for so long that no decision is to be expected. */
  boolean isUnconfirmed(long now) {
    return !failed && confirmedSince.isEmpty() && hasLasted(suspectedSince, RING_DELAY, now);
  }

  private void recordRings(Topology topology, long now) {
    topology.reports().values().stream()
        .filter(report -> passesTo(report, topology.self()))
        .forEach(report -> passing.put(report.node(), new Seen(report, now)));
    passing.values().removeIf(seen -> now - seen.at() > RING_DELAY.toNanos());
  }

  /** Returns the reports from before the failure, because a dead interface returns no probes. */
  private Map<String, SpeakerReport> earlier(Topology topology) {
    Map<String, SpeakerReport> reports = new HashMap<>(topology.reports());
    passing.forEach((node, seen) -> reports.put(node, seen.report()));
    return reports;
  }

  /**
   * Returns whether this node's sessions survive if it fails. Some node must pass packets to it
   * even if it owns no address, because it would also withdraw its BGP routes.
   */
  private static boolean isHarmless(Topology topology, Map<String, SpeakerReport> reports) {
    return reports.values().stream().anyMatch(report -> passesTo(report, topology.self()))
        && !MoveEffects.endsSessionsOn(topology.self(), topology.plan(), reports, topology.nodes());
  }

  private static boolean passesTo(SpeakerReport report, String node) {
    return report.rings().stream().anyMatch(ring -> ring.nodes().contains(node));
  }

  private static OptionalLong since(OptionalLong before, boolean holds, long now) {
    return holds ? OptionalLong.of(before.orElse(now)) : OptionalLong.empty();
  }

  private static boolean hasLasted(OptionalLong since, Duration time, long now) {
    return since.isPresent() && now - since.getAsLong() >= time.toNanos();
  }
}
