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
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the other speakers through Akka's receptionist, and sends messages to them. Thread-safe.
 *
 * <p>A message for an announcer on another node goes straight to that node's controller if
 * possible. Cluster Sharding may have to ask its coordinator first, which may run on the very node
 * whose addresses have to move.
 */
final class OtherSpeakers {

  private static final ServiceKey<AnnouncerCommand> ANNOUNCERS =
      ServiceKey.create(AnnouncerCommand.class, "announcers");

  private static final ServiceKey<TakeoverCommand> TAKEOVERS =
      ServiceKey.create(TakeoverCommand.class, "takeover");

  /**
   * The number of {@link Claim} records that fit into one Akka remoting frame, even if the node's
   * name has the maximum length.
   */
  private static final int MAX_CLAIMS_PER_MESSAGE = 400;

  private volatile Set<ActorRef<AnnouncerCommand>> announcers = Set.of();

  /** The other speakers' receivers of claims, by {@code host:port}. */
  private volatile Map<String, ActorRef<TakeoverCommand>> takeovers = Map.of();

  /**
   * Registers the controller with Akka's receptionist, so that other speakers can send to it, and
   * subscribes to the list of all registered speakers.
   */
  void join(ActorContext<ControllerCommand> context) {
    ActorRef<Receptionist.Command> receptionist = context.getSystem().receptionist();
    ActorRef<ControllerCommand> self = context.getSelf();
    // Subscribe through a child actor, because the receptionist refuses a subscriber that is itself
    // registered.
    ActorRef<Receptionist.Listing> listings =
        context.spawn(
            Behaviors.receiveMessage(
                listing -> {
                  update(listing);
                  self.tell(new ControllerCommand.Connected(takeovers.keySet()));
                  return Behaviors.same();
                }),
            "listings");
    receptionist.tell(
        Receptionist.register(
            ANNOUNCERS,
            context
                .messageAdapter(
                    AnnouncerCommand.HandOverRequest.class,
                    request -> new ControllerCommand.HandOverRequested(request, Optional.empty()))
                .unsafeUpcast()));
    receptionist.tell(
        Receptionist.register(
            TAKEOVERS,
            context
                .messageAdapter(
                    TakeoverCommand.Claims.class,
                    received -> new ControllerCommand.ClaimsReceived(received.claims(), false))
                .unsafeUpcast()));
    receptionist.tell(Receptionist.subscribe(ANNOUNCERS, listings));
    receptionist.tell(Receptionist.subscribe(TAKEOVERS, listings));
  }

  private void update(Receptionist.Listing listing) {
    if (listing.isForKey(ANNOUNCERS)) {
      announcers = listing.getServiceInstances(ANNOUNCERS);
    } else {
      Map<String, ActorRef<TakeoverCommand>> listed = new HashMap<>();
      listing
          .getServiceInstances(TAKEOVERS)
          .forEach(speaker -> hostPort(speaker).ifPresent(remote -> listed.put(remote, speaker)));
      takeovers = Map.copyOf(listed);
    }
  }

  /** Returns the {@code host:port} of an actor's system, or empty if the actor is local. */
  static Optional<String> hostPort(ActorRef<?> actor) {
    Address address = actor.path().address();
    return address.getHost().flatMap(host -> address.getPort().map(port -> host + ":" + port));
  }

  /** Tells every other speaker that the addresses in {@code claims} are announced. */
  void tell(List<Claim> claims) {
    takeovers.keySet().forEach(hostPort -> tell(hostPort, claims));
  }

  /** Tells one speaker that the addresses are announced, if Akka's receptionist lists it. */
  void tell(String hostPort, List<Claim> claims) {
    ActorRef<TakeoverCommand> speaker = takeovers.get(hostPort);
    if (speaker != null) {
      messages(claims).forEach(part -> speaker.tell(new TakeoverCommand.Claims(part)));
    }
  }

  /**
   * Sends a message to the announcer {@code id}. The message goes to the controller on that
   * announcer's node if that is another node and the receptionist lists it, and otherwise through
   * Cluster Sharding.
   *
   * @param own this speaker's cluster member ID
   */
  void send(ActorSystem<?> system, MemberId own, AnnouncerId id, AnnouncerCommand message) {
    speakerOf(id.memberId())
        .filter(other -> !id.memberId().equals(own))
        .ifPresentOrElse(
            other -> other.tell(message), () -> AnnouncerActor.tell(system, id, message));
  }

  /**
   * Returns the reference at which the speaker with this cluster member ID receives hand-over
   * requests, if Akka's receptionist lists it.
   */
  private Optional<ActorRef<AnnouncerCommand>> speakerOf(MemberId memberId) {
    return announcers.stream()
        .filter(speaker -> hostPort(speaker).filter(memberId.hostPort()::equals).isPresent())
        .findAny();
  }

  /** Splits a list into sublists that each fit into one Akka message. */
  static List<List<Claim>> messages(List<Claim> claims) {
    List<List<Claim>> parts = new ArrayList<>();
    for (int from = 0; from < claims.size(); from += MAX_CLAIMS_PER_MESSAGE) {
      parts.add(claims.subList(from, Math.min(claims.size(), from + MAX_CLAIMS_PER_MESSAGE)));
    }
    return parts;
  }
}
