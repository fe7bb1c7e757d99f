package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.protocol.AllocatorCommand;

/**
 * The child actor that represents an allocator at the receptionist, and forwards the speakers'
 * messages to it. Stopping this actor removes the listing even if the allocator is stuck. No other
 * actor may deregister it, because the receptionist fails if that comes after the actor's end.
 */
final class AllocatorListing {

  /** A change of the listing. {@code HAS_LEASE} may only follow {@code LACKS_LEASE}. */
  enum Change implements AllocatorCommand {
    ACTING,
    LACKS_LEASE,
    HAS_LEASE
  }

  private AllocatorListing() {}

  static Behavior<AllocatorCommand> create(ActorRef<AllocatorCommand> allocator) {
    return Behaviors.receive(
        (context, message) -> {
          if (message instanceof Change change) {
            context.getSystem().receptionist().tell(command(change, context.getSelf()));
          } else {
            allocator.tell(message);
          }
          return Behaviors.same();
        });
  }

  private static Receptionist.Command command(Change change, ActorRef<AllocatorCommand> self) {
    return switch (change) {
      case ACTING -> Receptionist.register(AllocatorRelay.ACTING, self);
      case LACKS_LEASE -> Receptionist.register(AllocatorRelay.WITHOUT_LEASE, self);
      case HAS_LEASE -> Receptionist.deregister(AllocatorRelay.WITHOUT_LEASE, self);
    };
  }
}
