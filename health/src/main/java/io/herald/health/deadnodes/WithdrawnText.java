package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import java.util.Optional;

/** Builds the messages that tell users whether a dead node's pods have been marked not ready. */
public final class WithdrawnText {
  private WithdrawnText() {}

  /**
   * Returns one sentence, for {@code /state} and for events, that says how many of a dead node's
   * pods were marked not ready, or why that failed.
   */
  public static String of(Withdrawn result) {
    String silence = "no heartbeats arrive from the node, and its kubelet does not answer: ";
    if (!result.problem().isEmpty()) {
      return silence
          + "Services go on sending connections to its pods until Kubernetes notices, because "
          + result.problem();
    }
    String left =
        result.kept() == 0
            ? ""
            : "; "
                + pods(result.kept())
                + " left ready, because a Service would otherwise have no ready pod";
    return silence
        + pods(result.pods())
        + " declared not ready, so that Services send no connections there"
        + left;
  }

  private static String pods(int number) {
    return number == 1 ? "1 pod was" : number + " pods were";
  }

  /**
   * Returns the Kubernetes event to record on the dead Node, or nothing if no pods were marked and
   * no problem occurred.
   */
  public static Optional<Event> event(Withdrawn result) {
    if (result.pods() == 0 && result.problem().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Event(
            new ObjectRef("v1", "Node", "", result.node(), result.node()),
            Event.Type.WARNING,
            result.problem().isEmpty()
                ? EventReason.ENDPOINTS_WITHDRAWN
                : EventReason.ENDPOINTS_NOT_WITHDRAWN,
            of(result),
            Event.SPEAKER,
            result.by()));
  }
}
