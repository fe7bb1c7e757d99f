package io.herald.health.deadnodes.verdict;

import io.herald.model.nodes.NodeView;
import java.time.Duration;

/** An input of {@link Verdicts}. */
public sealed interface VerdictEvent {
  /** The view in the {@link Facts} has changed. */
  record NodesChanged(NodeView before) implements VerdictEvent {}

  /** An event that concerns one node. */
  sealed interface OfNode extends VerdictEvent {
    String node();
  }

  /** The node's timer has expired. */
  record TimerFired(String node) implements OfNode {}

  /** The result of {@link VerdictAction.Probe}. */
  record Probed(String node, boolean alive) implements OfNode {}

  /** A speaker, which may be this one, has voted or has seen the node return. */
  record VoteCast(String node, String voter, boolean alive) implements OfNode {}

  /** The result of {@link VerdictAction.ProbeLan}. */
  record LanProbed(String node, boolean otherHostAnswers) implements OfNode {}

  /** The verdict could not be acted on, and the next attempt needs a fresh one. */
  record VoteAgain(String node, Duration delay) implements OfNode {}

  /** This speaker has acted on its verdict, or has given up. */
  record Handled(String node) implements OfNode {}

  /** Another speaker has condemned the node and acted on that. */
  record HandledElsewhere(String node) implements OfNode {}
}
