package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import java.time.Instant;
import java.util.Set;

/** Messages between speakers about a node that no longer answers. */
public interface DeadNodeCommand {

  /**
   * Asks for a vote on whether a node is alive.
   *
   * @param kubelet whether the node's kubelet has to answer, and not only its kernel. Older
   *     releases ignore it, and so vote that the node is alive
   */
  record Examine(String node, boolean kubelet, ActorRef<DeadNodeCommand> replyTo)
      implements DeadNodeCommand {}

  /**
   * A speaker's vote.
   *
   * @param alive whether the node answered
   */
  record Examined(String node, String voter, boolean alive) implements DeadNodeCommand {}

  /**
   * A speaker has marked the pods of a dead node as not ready, so no other one needs to.
   *
   * @param by the node whose speaker did it
   * @param pods how many pods were marked as not ready
   * @param kept how many were left alone, as the last ones of a Service
   */
  record Withdrawn(String node, Instant at, String by, int pods, int kept, String problem)
      implements DeadNodeCommand {}

  /** All nodes that a speaker holds to be dead. It is repeated, and not sent to release 0.1.0. */
  record DeclaredDead(String by, Set<String> nodes) implements DeadNodeCommand {}

  /** Sent to the speaker of a node that was wrongly considered dead. */
  enum TakeBack implements DeadNodeCommand {
    /** The node's pods may still be marked as not ready, which its speaker has to undo. */
    MARKS
  }
}
