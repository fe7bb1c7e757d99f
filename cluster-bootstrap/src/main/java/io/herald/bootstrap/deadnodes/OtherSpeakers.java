package io.herald.bootstrap.deadnodes;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.Members;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@link DeadNodes} actors of the other speakers. */
final class OtherSpeakers {
  private Set<ActorRef<DeadNodeCommand>> actors = Set.of();

  void update(Set<ActorRef<DeadNodeCommand>> all, ActorRef<DeadNodeCommand> own) {
    actors = new HashSet<>(all);
    actors.remove(own);
  }

  /** Returns the addresses of the reachable speakers. */
  Set<String> hosts() {
    return actors.stream()
        .map(actor -> Members.host(actor.path().address()))
        .collect(Collectors.toSet());
  }

  /** Sends a message to the speakers at these addresses. */
  void tell(Set<String> hosts, DeadNodeCommand message) {
    actors.stream()
        .filter(actor -> hosts.contains(Members.host(actor.path().address())))
        .forEach(actor -> actor.tell(message));
  }

  void tellAll(DeadNodeCommand message) {
    actors.forEach(actor -> actor.tell(message));
  }
}
