package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.protocol.PlanPublished;
import java.util.Set;

/**
 * An actor that tells every speaker to pass newly replicated data to its subscribers at once.
 * Akka's replicator otherwise notifies subscribers only every 250 ms.
 */
public final class FlushBroadcast {

  public sealed interface Command {}

  /** The message that makes this actor tell all speakers to process their newly replicated data. */
  public enum Trigger implements Command {
    /**
     * A replicated value has been sent to every speaker, so the speakers should process it without
     * delay.
     */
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
            listing -> new Followers(listing.getServiceInstances(PlanReplica.FOLLOWERS)));
    context
        .getSystem()
        .receptionist()
        .tell(Receptionist.subscribe(PlanReplica.FOLLOWERS, listings));
  }

  private static Behavior<Command> broadcasting(Set<ActorRef<PlanPublished>> followers) {
    return Behaviors.receive(Command.class)
        .onMessage(Followers.class, changed -> broadcasting(changed.all()))
        .onMessage(
            Trigger.class,
            tell -> {
              followers.forEach(follower -> follower.tell(PlanPublished.NOTICE));
              return Behaviors.same();
            })
        .build();
  }
}
