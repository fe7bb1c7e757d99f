package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.actors.protocol.AllocatorCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/**
 * An actor on every speaker that forwards messages to the allocator, on whichever node that runs.
 * The relay finds the allocator through Akka's receptionist, and buffers messages while there is
 * none.
 */
public final class AllocatorRelay {

  /**
   * The receptionist key under which every running {@link AllocatorActor} registers, whether it
   * holds the Lease or not.
   */
  static final ServiceKey<AllocatorCommand> ACTING =
      ServiceKey.create(AllocatorCommand.class, "allocator");

  /**
   * The receptionist key under which an {@link AllocatorActor} also registers while it does not
   * hold the Lease.
   */
  static final ServiceKey<AllocatorCommand> WITHOUT_LEASE =
      ServiceKey.create(AllocatorCommand.class, "allocator-without-lease");

  /**
   * How many messages are buffered while there is no allocator. A full buffer drops its oldest
   * message, which is safe because speakers repeat their messages about the addresses they
   * announce.
   */
  private static final int MAX_QUEUED_MESSAGES = 1000;

  private record Listed(Set<ActorRef<AllocatorCommand>> activeAllocators)
      implements AllocatorCommand {}

  private final Deque<AllocatorCommand> bufferedCommands = new ArrayDeque<>();
  private Set<ActorRef<AllocatorCommand>> activeAllocators = Set.of();

  private AllocatorRelay(ActorContext<AllocatorCommand> context) {
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.subscribe(
                ACTING,
                context.messageAdapter(
                    Receptionist.Listing.class,
                    listing -> new Listed(listing.getServiceInstances(ACTING)))));
  }

  public static Behavior<AllocatorCommand> create() {
    return Behaviors.setup(context -> new AllocatorRelay(context).receive());
  }

  private Behavior<AllocatorCommand> receive() {
    return Behaviors.receive(AllocatorCommand.class)
        .onMessage(Listed.class, this::onListed)
        .onAnyMessage(this::onMessage)
        .build();
  }

  private Behavior<AllocatorCommand> onListed(Listed listed) {
    activeAllocators = listed.activeAllocators();
    if (!activeAllocators.isEmpty()) {
      bufferedCommands.forEach(this::tell);
      bufferedCommands.clear();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onMessage(AllocatorCommand message) {
    if (!activeAllocators.isEmpty()) {
      tell(message);
    } else {
      if (bufferedCommands.size() == MAX_QUEUED_MESSAGES) {
        bufferedCommands.removeFirst();
      }
      bufferedCommands.addLast(message);
    }
    return Behaviors.same();
  }

  /**
   * Sends the message to every registered allocator. There can be two for a moment after the Lease
   * has changed hands.
   */
  private void tell(AllocatorCommand message) {
    activeAllocators.forEach(allocator -> allocator.tell(message));
  }
}
