package io.herald.announcer;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.ClaimOrder;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Lane;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces one address on one node: the logic of a sharded entity in that node's own shard.
 *
 * <p>{@link io.herald.announcer.takeover.Takeover} decides whether this node answers. The wire
 * keeps what it answers for, so a restarted announcer goes on where the last one stopped, and
 * addresses are answered while the actor system restarts. An announcer lives as long as its address
 * is on the wire. It withdraws the address only when it is told to, or when the new owner has
 * confirmed.
 */
public final class AnnouncerActor {

  private static final Logger log = LoggerFactory.getLogger(AnnouncerActor.class);

  /**
   * Tells the announcer to announce the address.
   *
   * @param epoch the assignment's epoch, or the next one in a takeover
   * @param provisional whether this is a takeover
   * @param reason the explanation for the log
   */
  record Announce(Assignment assignment, long epoch, boolean provisional, String reason)
      implements AnnouncerCommand {}

  /**
   * Tells the announcer to hand the address over, and to answer until the other node confirms.
   *
   * @param assignment has the epoch that the other node will use
   * @param to the lane (the own shard) of the other node's speaker
   */
  record HandOver(Assignment assignment, Lane to) implements AnnouncerCommand {}

  /** Tells the announcer that another speaker's request is current, so it may take the address. */
  record AcceptHandOver(HandOverRequest request) implements AnnouncerCommand {}

  /** Tells the announcer that a request which it passed on is outdated. */
  record RefuseHandOver() implements AnnouncerCommand {}

  /**
   * Tells the announcer to withdraw the address at once.
   *
   * @param epoch the epoch that the decision was based on; a later claim is not withdrawn
   * @param reason the explanation for the log
   */
  record StopAnswering(long epoch, String reason) implements AnnouncerCommand {}

  /**
   * Starts the announcer in advance, so that a likely command does not wait for the sharding.
   *
   * @param onReady called with the announcer, on its thread
   */
  record StandBy(Consumer<ActorRef<AnnouncerCommand>> onReady) implements AnnouncerCommand {}

  /** Stops the entity without withdrawing its address. */
  enum Stop implements AnnouncerCommand {
    INSTANCE
  }

  /**
   * How long to wait for a node that was asked to take an address before another node is asked. The
   * first standby may change at any moment, and two nodes that are asked would both take it.
   */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofMillis(400);

  private record PendingHandOver(Lane lane, long at) {}

  private final ActorRef<AnnouncerCommand> self;
  private final AnnouncerContext speaker;
  private final IpAddress address;
  private Optional<PendingHandOver> pendingHandOver = Optional.empty();

  /** {@code self} delivers messages to {@link #handle}. */
  public AnnouncerActor(
      ActorRef<AnnouncerCommand> self, AnnouncerContext speaker, IpAddress address) {
    this.self = self;
    this.speaker = speaker;
    this.address = address;
  }

  /** Handles a message, and returns whether the announcer goes on running. */
  public boolean handle(AnnouncerCommand message) {
    if (message instanceof StandBy command) {
      command.onReady().accept(self);
      return true;
    } else if (message instanceof HandOverRequest request) {
      // The controller knows whether it is outdated. A message to a stopping entity would be lost.
      speaker
          .out()
          .toController(new ControllerCommand.HandOverRequested(request, Optional.of(self)));
      return true;
    } else if (message instanceof Announce command) {
      onAnnounce(command);
    } else if (message instanceof AcceptHandOver command) {
      onAcceptHandOver(command);
    } else if (message instanceof HandOver command) {
      onHandOver(command);
    } else if (message instanceof HandOverDone done) {
      onHandOverDone(done);
    } else if (message instanceof StopAnswering command) {
      onStopAnswering(command);
    }
    return message != Stop.INSTANCE && announcedAddress().isPresent();
  }

  private Optional<AnnouncedAddress> announcedAddress() {
    return speaker.announcedAddress(address);
  }

  private void onAnnounce(Announce command) {
    boolean takesOver = command.provisional() && announcedAddress().isEmpty();
    announce(command.assignment(), command.epoch(), command.provisional(), command.reason());
    if (takesOver) {
      // The listener is called last, because nobody answers until the wire has the address.
      speaker.listener().tookOver(address);
    }
  }

  /** Announces the address and returns the claim, whose epoch never decreases. */
  private Claim announce(Assignment assignment, long epoch, boolean provisional, String reason) {
    Optional<AnnouncedAddress> before = announcedAddress();
    long highest = Math.max(epoch, before.map(own -> own.claim().epoch()).orElse(0L));
    Claim claim = new Claim(address, speaker.node(), highest, provisional);
    if (before.filter(own -> own.matches(claim, assignment)).isPresent()) {
      return claim;
    }
    long since =
        before
            .filter(own -> own.claim().equals(claim))
            .map(AnnouncedAddress::since)
            .orElseGet(speaker::now);
    speaker.wire().announce(new AnnouncedAddress(claim, assignment, since));
    pendingHandOver = Optional.empty();
    log.atInfo()
        .addKeyValue("address", address)
        .addKeyValue("epoch", highest)
        .addKeyValue("provisional", provisional)
        .addKeyValue("links", speaker.linksIn(assignment))
        .addKeyValue("services", assignment.services())
        .addKeyValue("reason", reason)
        .log("announcing");
    speaker.out().toController(new ControllerCommand.ClaimChanged(claim));
    return claim;
  }

  /**
   * Takes an address from another speaker if this node can announce it. A speaker that gets no
   * confirmation goes on answering, and asks again.
   */
  private void onAcceptHandOver(AcceptHandOver command) {
    Assignment handed = command.request().assignment();
    Optional<Claim> existing =
        announcedAddress()
            .filter(own -> !own.announcementsStopped() && own.claim().epoch() >= handed.epoch())
            .map(AnnouncedAddress::claim);
    if (existing.isPresent() || speaker.accepts(handed)) {
      Claim claim = existing.orElseGet(() -> announce(handed, handed.epoch(), true, "handed over"));
      command.request().replyTo().tell(new HandOverDone(claim));
    }
  }

  private void onHandOver(HandOver command) {
    long now = speaker.now();
    boolean waits =
        pendingHandOver
            .filter(over -> !over.lane().equals(command.to()))
            .filter(over -> now - over.at() < HANDOVER_TIMEOUT.toNanos())
            .isPresent();
    if (announcedAddress().isPresent() && !waits) {
      pendingHandOver = Optional.of(new PendingHandOver(command.to(), now));
      speaker.wire().stopAnnouncing(address);
      speaker
          .out()
          .toAnnouncer(
              new LaneEntityId(command.to(), address),
              new HandOverRequest(command.assignment(), self));
    }
  }

  /** Withdraws the address, unless this node has resumed announcing or has the higher claim. */
  private void onHandOverDone(HandOverDone done) {
    announcedAddress()
        .filter(AnnouncedAddress::announcementsStopped)
        .map(AnnouncedAddress::claim)
        .filter(own -> !ClaimOrder.outranks(own, done.claim()))
        .ifPresent(own -> speaker.stop(own, "handed over to node=" + done.claim().node()));
  }

  private void onStopAnswering(StopAnswering command) {
    announcedAddress()
        .map(AnnouncedAddress::claim)
        .filter(own -> own.epoch() <= command.epoch())
        .ifPresent(own -> speaker.stop(own, command.reason()));
  }
}
