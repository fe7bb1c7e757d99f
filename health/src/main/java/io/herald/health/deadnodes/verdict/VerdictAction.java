package io.herald.health.deadnodes.verdict;

import java.time.Duration;
import java.util.Set;

/** An action that the {@link Verdicts} state machine asks its caller to carry out. */
public sealed interface VerdictAction {
  /**
   * Starts the timer for a silent node, which later causes {@link VerdictEvent.TimerFired}. Each
   * node has one timer, so this replaces the previous one.
   */
  record StartTimer(String node, Duration delay) implements VerdictAction {}

  /**
   * Probes a silent node's kernel with a short timeout. A vote is needed only if there is no
   * answer.
   */
  record Probe(SilentNode target) implements VerdictAction {}

  /**
   * Asks the speakers at the IP addresses {@code hosts} to probe a node and vote on whether it is
   * alive.
   *
   * @param kubelet whether the node's kubelet has to answer, rather than only its kernel
   */
  record AskVoters(String node, boolean kubelet, Set<String> hosts) implements VerdictAction {}

  /**
   * Probes a silent node's kernel with the full timeout, and casts this speaker's own vote with the
   * result.
   */
  record ProbeForVote(SilentNode target) implements VerdictAction {}

  /**
   * Probes other hosts on the network that leads to a silent node. A speaker that has to decide
   * alone needs their answer to know that it is not cut off itself.
   */
  record ProbeLan(SilentNode target) implements VerdictAction {}

  /**
   * Logs the result of a vote. Each result is logged only once for each outage of a node.
   *
   * @param silentTo the speakers whose probes got no answer from the node
   */
  record LogVerdict(String node, VoteResult verdict, Set<String> silentTo)
      implements VerdictAction {}

  /** Tells all other speakers that a silent node is alive again. */
  record AnnounceReturn(String node) implements VerdictAction {}

  /** Removes a node from the dead nodes that {@code /state} and the metrics show. */
  record RecordAlive(String node) implements VerdictAction {}

  /**
   * An action on a node's pods, which needs the API server. The vote never waits for its result.
   */
  sealed interface OnPods extends VerdictAction {
    String node();
  }

  /**
   * Starts listing the node's pods while the vote is still running. The node will probably be
   * declared dead, and its pods can then be marked sooner.
   */
  record Prepare(String node) implements OnPods {}

  /**
   * Discards the list of pods that {@link Prepare} requested, because the vote has ended without
   * this speaker declaring the node dead.
   */
  record Abandon(String node) implements OnPods {}

  /**
   * Marks the pods of a dead node not ready.
   *
   * @param failing all nodes that may be dead. Their pods do not count when checking that each
   *     Service keeps a ready pod
   * @param retryUntil the time after which a failed attempt is not repeated, because Kubernetes
   *     will have noticed the dead node by itself
   */
  record DeclareDead(String node, Set<String> failing, long retryUntil) implements OnPods {}

  /**
   * Undoes the marking of a node's pods as not ready, because the node has returned or has been
   * deleted.
   */
  record RevertMarks(String node, Reboot reboot) implements OnPods {}
}
