package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.protocol.PlanPublished;
import java.util.Set;

/** Tells every speaker to flush its replica's changes, which saves up to 250 ms of delay. */
public final class FlushBroadcast {

  public sealed interface Command {}

  /** Triggers a broadcast. */
  public enum Trigger implements Command {
    /** A write has been sent to every speaker. */
    WRITTEN
  }

  private record Followers(Set<ActorRef<PlanPublished>> all) implements Command {}

  private FlushBroadcast() {}

  public static Behavior<Command> create() {
    return Behaviors.setup(
        context -> {
          subscribe(context);
          return broadcasting(Set.of());
        });
  }

  private static void subscribe(ActorContext<Command> context) {
    ActorRef<Receptionist.Listing> listings =
        context.messageAdapter(
            Receptionist.Listing.class,
            listing -> new Followers(listing.getServiceInstances(PlanParts.FOLLOWERS)));
    context.getSystem().receptionist().tell(Receptionist.subscribe(PlanParts.FOLLOWERS, listings));
  }

  private static Behavior<Command> broadcasting(Set<ActorRef<PlanPublished>> followers) {
    return Behaviors.receive(Command.class)
        .onMessage(Followers.class, now -> broadcasting(now.all()))
        .onMessage(
            Trigger.class,
            tell -> {
              followers.forEach(follower -> follower.tell(PlanPublished.NOTICE));
              return Behaviors.same();
            })
        .build();
  }
}
