package io.herald.health.deadnodes.verdict;

import io.herald.model.nodes.NodeView;
import java.time.Duration;

/** An input of the {@link Verdicts} state machine. */
public sealed interface VerdictEvent {
  /**
   * The health of the other nodes has changed from {@code before} to the {@link NodeView} in the
   * current {@link Facts}.
   */
  record NodesChanged(NodeView before) implements VerdictEvent {}

  /** An event that concerns one silent node. */
  sealed interface OfNode extends VerdictEvent {
    String node();
  }

  /** The timer that {@link VerdictAction.StartTimer} started for the node has expired. */
  record TimerFired(String node) implements OfNode {}

  /**
   * The result of {@link VerdictAction.Probe}, the quick probe of a silent node's kernel that
   * precedes a vote.
   */
  record Probed(String node, boolean alive) implements OfNode {}

  /**
   * A speaker, which may be this one, has voted on whether a node is alive. A speaker that sees a
   * dead node return also sends this event, with {@code alive} set.
   */
  record VoteCast(String node, String voter, boolean alive) implements OfNode {}

  /**
   * The result of {@link VerdictAction.ProbeLan}, which tests whether this speaker still reaches
   * any host other than the silent node.
   */
  record LanProbed(String node, boolean otherHostAnswers) implements OfNode {}

  /**
   * The pods of a dead node could not be marked not ready. The next attempt needs a new vote, which
   * starts after {@code delay}.
   */
  record VoteAgain(String node, Duration delay) implements OfNode {}

  /** This speaker has marked a dead node's pods not ready, or has given up trying. */
  record Handled(String node) implements OfNode {}

  /** Another speaker has declared the node dead and has handled its pods, so this one need not. */
  record HandledElsewhere(String node) implements OfNode {}
}
