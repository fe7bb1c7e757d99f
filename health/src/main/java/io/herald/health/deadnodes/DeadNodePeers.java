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
final class DeadNodePeers implements DeadNodesCore.Peers {
  private static final ServiceKey<DeadNodeCommand> KEY =
      ServiceKey.create(DeadNodeCommand.class, "dead-nodes");

  private final ActorRef<DeadNodeCommand> own;
  private Set<ActorRef<DeadNodeCommand>> actors = Set.of();

  DeadNodePeers(ActorRef<DeadNodeCommand> own) {
    this.own = own;
  }

  /**
   * Registers this speaker's {@link DeadNodes} actor with Akka's receptionist, and subscribes
   * {@code subscriber} to the list of all such actors.
   */
  void join(ActorContext<DeadNodeCommand> context, ActorRef<Receptionist.Listing> subscriber) {
    var receptionist = context.getSystem().receptionist();
    receptionist.tell(Receptionist.register(KEY, context.getSelf()));
    receptionist.tell(Receptionist.subscribe(KEY, subscriber));
  }

  void update(Receptionist.Listing listing) {
    actors = new HashSet<>(listing.getServiceInstances(KEY));
    actors.remove(own);
  }

  @Override
  public Set<String> hosts() {
    return actors.stream()
        .map(actor -> Members.host(actor.path().address()))
        .collect(Collectors.toSet());
  }

  @Override
  public void tell(Set<String> hosts, DeadNodeCommand message) {
    actors.stream()
        .filter(actor -> hosts.contains(Members.host(actor.path().address())))
        .forEach(actor -> actor.tell(message));
  }

  @Override
  public void askToExamine(Set<String> hosts, String node, boolean kubelet) {
    tell(hosts, new DeadNodeCommand.Examine(node, kubelet, own));
  }

  @Override
  public void tellAll(DeadNodeCommand message) {
    actors.forEach(actor -> actor.tell(message));
  }
}
