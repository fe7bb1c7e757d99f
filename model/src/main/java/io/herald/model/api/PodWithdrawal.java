package io.herald.model.api;

import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Marks the pods of dead nodes through the Kubernetes API, without blocking an actor. */
public interface PodWithdrawal {

  /**
   * The result of an attempt.
   *
   * @param withdrawn the pods that were marked as not ready
   * @param skippedPods the number of pods that were skipped because a Service depends on them
   * @param problem why writes failed, or an empty string
   * @param retryable whether a retry may succeed
   */
  record Outcome(List<ObjectRef> withdrawn, int skippedPods, String problem, boolean retryable) {}

  /** The withdrawal of one silent node's pods. */
  interface Case {
    /**
     * Marks the node's pods not ready, as soon as they are listed.
     *
     * @param silent all nodes that are failing
     * @param announced the Services whose pods come first
     * @param before the pods that an earlier attempt has marked
     */
    CompletionStage<Outcome> withdraw(
        Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before);

    /** Closes the case and publishes the event, if there is one. */
    void end(Optional<Event> event);
  }

  /** Starts listing a node's pods, so that they are known when the vote ends. */
  Case open(String node);

  /** Marks the pods on this speaker's own node ready that other speakers marked not ready. */
  CompletionStage<Integer> takeBack(String node);

  /** Retracts this speaker's verdict on a recovered node, and marks {@code pods} ready again. */
  CompletionStage<Integer> release(String node, List<ObjectRef> pods);
}
