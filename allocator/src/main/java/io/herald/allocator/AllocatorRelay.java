package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import io.herald.actors.protocol.AllocatorCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/** Forwards messages to the allocator wherever it runs, and buffers them while there is none. */
public final class AllocatorRelay {

  /** The receptionist's key for allocators that plan. */
  static final ServiceKey<AllocatorCommand> ACTING =
      ServiceKey.create(AllocatorCommand.class, "allocator");

  /** The key for those among them that do not hold the Lease. Earlier releases have none. */
  static final ServiceKey<AllocatorCommand> WITHOUT_LEASE =
      ServiceKey.create(AllocatorCommand.class, "allocator-without-lease");

  /** A full buffer drops its oldest message. That is safe, since claims are resent. */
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
    // This singleton is unused. But a leaving speaker of version 0.0.2 waits for 5 s unless another
    // speaker takes its singleton over.
    ClusterSingleton.get(context.getSystem())
        .init(SingletonActor.of(Behaviors.ignore(), "allocator"));
  }

  /** Creates the relay. Each speaker runs one. */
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

  /** Sends to all allocators: two may be listed briefly after the Lease has changed hands. */
  private void tell(AllocatorCommand message) {
    activeAllocators.forEach(allocator -> allocator.tell(message));
  }
}
