package io.herald.model.api;

import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Marks the pods of dead nodes as not ready through the Kubernetes API, so that Services stop
 * sending connections to them. It also reverts these marks after a false alarm. No method blocks,
 * so actors may call them.
 */
public interface PodWithdrawal {

  /**
   * The result of one attempt to mark a dead node's pods as not ready.
   *
   * @param withdrawn the pods that were marked
   * @param skippedPods the number of pods that were left ready because a Service would have no
   *     other ready pod
   * @param problem why writes to the API failed, or an empty string
   * @param retryable whether another attempt may succeed
   */
  record Outcome(List<ObjectRef> withdrawn, int skippedPods, String problem, boolean retryable) {}

  /**
   * The API session for marking the pods of one node that has stopped responding. It begins when
   * the speakers start to vote on whether that node is dead.
   */
  interface Session {
    /**
     * Marks the dead node's pods as not ready, as soon as they have been listed. The last ready
     * pods of a Service are left alone.
     *
     * @param silent all nodes that have stopped responding. Their pods do not count as a Service's
     *     remaining pods
     * @param announced the Services whose pods are marked first
     * @param before the pods that an earlier attempt has marked. If one of them is ready again, the
     *     node's kubelet is alive
     */
    CompletionStage<Outcome> withdraw(
        Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before);

    /**
     * Marks no further pods, because the node has returned. {@link #withdraw} may still be waiting
     * for the API server, and completes with the pods that it has marked.
     */
    void cancel();

    /**
     * Publishes the Kubernetes event, if there is one, and then closes this session's connection to
     * the API server.
     */
    void end(Optional<Event> event);
  }

  /**
   * Opens a session for a node that may be dead, and starts listing the node's pods. The list is
   * then ready when the speakers' vote declares the node dead.
   */
  Session open(String node);

  /**
   * Marks the pods of this speaker's own node as ready again, after other speakers wrongly declared
   * the node dead and marked them as not ready.
   *
   * @return the number of pods that are ready again
   */
  CompletionStage<Integer> takeBack(String node);

  /**
   * Retracts this speaker's declaration that a node is dead, because the node responds again.
   *
   * @param pods the pods to mark as ready again; empty if the node may have rebooted
   * @return the number of pods that are ready again
   */
  CompletionStage<Integer> release(String node, List<ObjectRef> pods);
}
