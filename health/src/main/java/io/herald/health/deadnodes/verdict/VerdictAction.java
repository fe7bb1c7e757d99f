package io.herald.health.deadnodes.verdict;

import java.time.Duration;
import java.util.Set;

/** An output of {@link Verdicts}. */
public sealed interface VerdictAction {
  /** Starts the node's only timer, replacing the previous one. */
  record StartTimer(String node, Duration delay) implements VerdictAction {}

  /** Probes the node briefly, to see whether a vote is needed. */
  record Probe(SilentNode target) implements VerdictAction {}

  /** Asks the speakers at these addresses to vote on the node's kernel or kubelet. */
  record AskVoters(String node, boolean kubelet, Set<String> hosts) implements VerdictAction {}

  /** Probes the node thoroughly for this speaker's own vote. */
  record ProbeForVote(SilentNode target) implements VerdictAction {}

  /** Probes other hosts on the network that leads to the node. */
  record ProbeLan(SilentNode target) implements VerdictAction {}

  /** Logs the first vote with this outcome. */
  record LogVerdict(String node, VoteResult verdict, Set<String> silentTo)
      implements VerdictAction {}

  /** Tells all other speakers that the node is back. */
  record AnnounceReturn(String node) implements VerdictAction {}

  /** Stops showing the node to users as dead. */
  record RecordAlive(String node) implements VerdictAction {}

  /** An action on a node's pods. No verdict waits for its result. */
  sealed interface OnPods extends VerdictAction {
    String node();
  }

  /** The node will probably be condemned, so listing its pods now saves time. */
  record Prepare(String node) implements OnPods {}

  /** The vote has ended without this speaker condemning the node. */
  record Abandon(String node) implements OnPods {}

  /**
   * The node is dead. Pods on the {@code failing} nodes do not count as serving. At the time {@code
   * retryUntil}, Kubernetes will have noticed by itself.
   */
  record DeclareDead(String node, Set<String> failing, long retryUntil) implements OnPods {}

  /** The node is back or deleted, so whatever was done about it has to be undone. */
  record Acquit(String node, Reboot reboot) implements OnPods {}
}
