package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import java.time.Instant;
import java.util.Set;

/**
 * The messages with which speakers vote on whether a node is dead, and tell each other what they
 * have done about its pods.
 */
public interface DeadNodeCommand {

  /**
   * Asks another speaker to probe a node that has stopped responding, and to vote on whether it is
   * alive.
   *
   * @param kubelet whether the node counts as alive only if its kubelet responds, and not just its
   *     kernel
   */
  record Examine(String node, boolean kubelet, ActorRef<DeadNodeCommand> replyTo)
      implements DeadNodeCommand {}

  /**
   * A speaker's vote on whether a node is alive, in reply to {@link Examine}.
   *
   * @param voter the node of the voting speaker
   * @param alive whether {@code node} responded to the voter's probe
   */
  record Examined(String node, String voter, boolean alive) implements DeadNodeCommand {}

  /**
   * Tells the other speakers that one speaker has marked the pods of a dead node as not ready, so
   * that they need not do so.
   *
   * @param by the node whose speaker marked the pods
   * @param pods the number of pods that were marked
   * @param kept the number of pods that were left ready, because they are the last ready pods of a
   *     Service
   * @param problem why some pods could not be marked, or an empty string
   */
  record Withdrawn(String node, Instant at, String by, int pods, int kept, String problem)
      implements DeadNodeCommand {}

  /**
   * Tells the other speakers all nodes that the speaker on the node {@code by} has declared dead,
   * so that their nftables rules send no connections to the pods on those nodes. The sender repeats
   * this message periodically. It is sent only to speakers that run the node rules.
   */
  record DeclaredDead(String by, Set<String> nodes) implements DeadNodeCommand {}

  /**
   * Asks the speaker of a node that was wrongly declared dead to mark that node's pods as ready
   * again.
   */
  enum TakeBack implements DeadNodeCommand {
    /**
     * The only value of this message. It says that other speakers have marked the pods of the
     * receiver's node as not ready, and that the receiver has to undo any marks that remain.
     */
    MARKS
  }
}
