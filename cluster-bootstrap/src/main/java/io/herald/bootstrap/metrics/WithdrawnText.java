package io.herald.bootstrap.metrics;

import io.herald.actors.api.Event;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.snapshot.ObjectRef;
import java.util.Optional;

/** Describes the withdrawal of a dead node's pods to users. */
public final class WithdrawnText {
  private WithdrawnText() {}

  /** Returns one sentence for {@code /state} and for events. */
  public static String of(Withdrawn news) {
    String silence = "no speaker hears the node, and its kubelet does not answer: ";
    if (!news.problem().isEmpty()) {
      return silence
          + "Services go on sending connections to its pods until Kubernetes notices, for "
          + news.problem();
    }
    String left =
        news.kept() == 0 ? "" : "; " + pods(news.kept()) + " left alone, as the last of a Service";
    return silence
        + pods(news.pods())
        + " declared not ready, so that Services send no connections there"
        + left;
  }

  private static String pods(int number) {
    return number == 1 ? "1 pod was" : number + " pods were";
  }

  /** Returns the event for the Node, or nothing if there were no pods and no problem. */
  public static Optional<Event> event(Withdrawn news) {
    if (news.pods() == 0 && news.problem().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Event(
            new ObjectRef("v1", "Node", "", news.node(), news.node()),
            Event.Type.WARNING,
            news.problem().isEmpty() ? "EndpointsWithdrawn" : "EndpointsNotWithdrawn",
            of(news),
            Event.SPEAKER,
            news.by()));
  }
}
