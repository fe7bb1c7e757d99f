package io.herald.announcer;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.TakeoverCommand;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The speakers that the cluster reaches, as the receptionist lists them. A message for an announcer
 * on another node goes to that node's speaker and not through the sharding, which may have to ask
 * its coordinator first. The coordinator may run on the very node whose addresses have to move.
 * Thread-safe.
 */
final class OtherSpeakers {

  private static final ServiceKey<AnnouncerCommand> ANNOUNCERS =
      ServiceKey.create(AnnouncerCommand.class, "announcers");

  private static final ServiceKey<TakeoverCommand> TAKEOVERS =
      ServiceKey.create(TakeoverCommand.class, "takeover");

  /** This many fit into Akka's frame even if the node's name is as long as a name can be. */
  private static final int MAX_CLAIMS_PER_MESSAGE = 400;

  private volatile Set<ActorRef<AnnouncerCommand>> announcers = Set.of();
  private volatile Set<ActorRef<TakeoverCommand>> takeovers = Set.of();

  /** Registers this speaker, and subscribes the actor to the list of speakers. */
  void join(ActorContext<ControllerCommand> context) {
    ActorRef<Receptionist.Command> receptionist = context.getSystem().receptionist();
    ActorRef<ControllerCommand> self = context.getSelf();
    // The receptionist refuses a subscriber that is registered itself.
    ActorRef<Receptionist.Listing> listings =
        context.spawn(
            Behaviors.receiveMessage(
                listing -> {
                  update(listing);
                  self.tell(new ControllerCommand.Connected(hostPorts()));
                  return Behaviors.same();
                }),
            "listings");
    receptionist.tell(
        Receptionist.register(
            ANNOUNCERS,
            context
                .messageAdapter(
                    AnnouncerCommand.HandOverRequest.class,
                    hand -> new ControllerCommand.HandOverRequested(hand, Optional.empty()))
                .unsafeUpcast()));
    receptionist.tell(
        Receptionist.register(
            TAKEOVERS,
            context
                .messageAdapter(
                    TakeoverCommand.Claims.class,
                    heard -> new ControllerCommand.ClaimsHeard(heard.claims(), false))
                .unsafeUpcast()));
    receptionist.tell(Receptionist.subscribe(ANNOUNCERS, listings));
    receptionist.tell(Receptionist.subscribe(TAKEOVERS, listings));
  }

  private void update(Receptionist.Listing listing) {
    if (listing.isForKey(ANNOUNCERS)) {
      announcers = listing.getServiceInstances(ANNOUNCERS);
    } else {
      takeovers = listing.getServiceInstances(TAKEOVERS);
    }
  }

  /** Returns the {@code host:port} of every speaker that can receive claims. */
  private Set<String> hostPorts() {
    return takeovers.stream()
        .flatMap(speaker -> hostPort(speaker).stream())
        .collect(Collectors.toSet());
  }

  /** The {@code host:port} of an actor in another process. */
  static Optional<String> hostPort(ActorRef<?> actor) {
    Address address = actor.path().address();
    return address.getHost().flatMap(host -> address.getPort().map(port -> host + ":" + port));
  }

  /** Sends claims to every speaker, including this one. */
  void tell(List<Claim> claims) {
    for (List<Claim> part : messages(claims)) {
      TakeoverCommand.Claims message = new TakeoverCommand.Claims(part);
      takeovers.forEach(speaker -> speaker.tell(message));
    }
  }

  /** Sends a message from the speaker of {@code own} to an announcer on any node. */
  void send(ActorSystem<?> system, Lane own, LaneEntityId id, AnnouncerCommand message) {
    at(id.lane())
        .filter(other -> !id.lane().equals(own))
        .ifPresentOrElse(
            other -> other.tell(message), () -> AnnouncerActor.tell(system, id, message));
  }

  /** The speaker that runs this lane. */
  private Optional<ActorRef<AnnouncerCommand>> at(Lane lane) {
    return announcers.stream()
        .filter(speaker -> hostPort(speaker).filter(lane.hostPort()::equals).isPresent())
        .findAny();
  }

  /** Splits claims into parts that fit into a message. */
  static List<List<Claim>> messages(List<Claim> claims) {
    List<List<Claim>> parts = new ArrayList<>();
    for (int from = 0; from < claims.size(); from += MAX_CLAIMS_PER_MESSAGE) {
      parts.add(claims.subList(from, Math.min(claims.size(), from + MAX_CLAIMS_PER_MESSAGE)));
    }
    return parts;
  }
}
