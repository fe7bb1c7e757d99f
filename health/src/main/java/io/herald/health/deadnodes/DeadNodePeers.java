package io.herald.health.deadnodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.Members;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps track of the {@link DeadNodes} actors of the other speakers through Akka's receptionist,
 * and sends messages to them.
 */
final class DeadNodePeers {
  private static final ServiceKey<DeadNodeCommand> KEY =
      ServiceKey.create(DeadNodeCommand.class, "dead-nodes");

  private Set<ActorRef<DeadNodeCommand>> actors = Set.of();

  /**
   * Registers this speaker's {@link DeadNodes} actor with Akka's receptionist, and subscribes
   * {@code subscriber} to the list of all such actors.
   */
  void join(ActorContext<DeadNodeCommand> context, ActorRef<Receptionist.Listing> subscriber) {
    var receptionist = context.getSystem().receptionist();
    receptionist.tell(Receptionist.register(KEY, context.getSelf()));
    receptionist.tell(Receptionist.subscribe(KEY, subscriber));
  }

  void update(Receptionist.Listing listing, ActorRef<DeadNodeCommand> own) {
    actors = new HashSet<>(listing.getServiceInstances(KEY));
    actors.remove(own);
  }

  /** Returns the IP addresses of the other speakers that are reachable in the Akka cluster. */
  Set<String> hosts() {
    return actors.stream()
        .map(actor -> Members.host(actor.path().address()))
        .collect(Collectors.toSet());
  }

  /** Sends a message to the {@link DeadNodes} actors of the speakers at these IP addresses. */
  void tell(Set<String> hosts, DeadNodeCommand message) {
    actors.stream()
        .filter(actor -> hosts.contains(Members.host(actor.path().address())))
        .forEach(actor -> actor.tell(message));
  }

  void tellAll(DeadNodeCommand message) {
    actors.forEach(actor -> actor.tell(message));
  }
}
