package io.herald.speaker.startup;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Props;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;

/**
 * Spawns and watches actors that their parent cannot do without. If one of them ends, the parent
 * fails, and the failure escalates to the root actor and stops the actor system. The process then
 * starts a new actor system, and keeps answering ARP and NDP meanwhile.
 */
public final class EssentialChildren {
  private final ActorContext<?> parent;

  public EssentialChildren(ActorContext<?> parent) {
    this.parent = parent;
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    return spawn(behavior, name, Props.empty());
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props) {
    ActorRef<T> child = parent.spawn(behavior, name, props);
    parent.watch(child);
    return child;
  }

  /** Handles the parent's {@link Terminated} signal by failing with the child's name and cause. */
  public static <T> Behavior<T> escalate(Terminated child) {
    String actor = "the actor " + child.getRef().path().name();
    if (child instanceof ChildFailed failed) {
      throw new IllegalStateException(
          actor + " failed: " + failed.getCause().getMessage(), failed.getCause());
    }
    throw new IllegalStateException(actor + " ended");
  }
}
