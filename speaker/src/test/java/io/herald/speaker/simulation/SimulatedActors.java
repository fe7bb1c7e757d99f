package io.herald.speaker.simulation;

import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.AnnouncementCore;
import io.herald.announcer.AnnouncerActor;
import io.herald.announcer.AnnouncerContext;
import io.herald.announcer.AnnouncerListener;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.SpeakerOutput;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.health.NodeEvidence;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Delivers the messages of one actor system to the real {@link AnnouncementCore} and {@link
 * AnnouncerActor}s.
 */
final class SimulatedActors implements SpeakerOutput {

  /** A local message takes some time, so that a loop of messages cannot stop the clock. */
  private static final long LOCAL_DELAY = World.MS / 20;

  private final Speaker speaker;
  private final Machine machine;
  private final World world;
  private final AnnouncerContext context;
  private final AnnouncementCore core;

  /** Gets the same node states as the core, and so marks the same claims as in doubt. */
  private final SituationTracker tracker;

  private final Map<IpAddress, Receive<AnnouncerCommand>> announcers = new HashMap<>();
  private final Map<ControllerCommand, Long> timers = new HashMap<>();

  /** The claims of other nodes that have caused the message that is being handled. */
  private List<Claim> cause = List.of();

  SimulatedActors(Speaker speaker, Runnable onShardStarted) {
    this.speaker = speaker;
    machine = speaker.machine;
    world = machine.world;
    context =
        new AnnouncerContext(
            machine.name,
            speaker.memberId,
            machine.wire,
            this,
            AnnouncerListener.NONE,
            () -> world.now);
    core = new AnnouncementCore(context, onShardStarted);
    tracker = new SituationTracker(machine.name, machine.wire.announced(), context.nanoTime());
  }

  /** Returns this node's claim on an address, marked if it is in doubt. */
  Optional<Claim> ownClaim(IpAddress address) {
    return tracker.own().claim(address);
  }

  /** Returns the claim to which this node is giving up an address now, if there is one. */
  Optional<Claim> yieldingTo(IpAddress address) {
    return cause.stream()
        .filter(claim -> claim.address().equals(address) && !claim.node().equals(machine.name))
        .findFirst();
  }

  private void deliver(List<Claim> claims, Runnable handler) {
    speaker.later(
        LOCAL_DELAY,
        () -> {
          cause = claims;
          handler.run();
          cause = List.of();
        });
  }

  @Override
  public void toController(ControllerCommand message) {
    deliver(
        message instanceof ControllerCommand.ClaimsReceived heard ? heard.claims() : List.of(),
        () -> {
          if (message instanceof ControllerCommand.HealthChanged changed) {
            tracker.updateNodes(changed.health().view());
          }
          core.handle(message);
        });
  }

  @Override
  public void toController(ControllerCommand message, Duration delay) {
    long generation = timers.merge(message, 1L, Long::sum);
    speaker.later(
        delay.toNanos(),
        () -> {
          if (timers.get(message) == generation) {
            toController(message);
          }
        });
  }

  @Override
  public void toAnnouncer(AnnouncerId id, AnnouncerCommand message) {
    if (!id.memberId().equals(context.memberId())) {
      Machine to = world.machineAt(id.memberId().host());
      world.tell(machine, to, handOver(to, (HandOverRequest) message));
    } else if (machine.isMember()) {
      deliver(
          cause,
          () ->
              handle(id.address(), announcers.computeIfAbsent(id.address(), this::start), message));
    } else {
      // The sharding buffers messages until this speaker is a member.
      speaker.later(machine.memberFrom - world.now, () -> toAnnouncer(id, message));
    }
  }

  @Override
  public void toNode(String node, HandOverRequest request) {
    if (world.bug != Bug.HAND_OVERS_NEED_THE_CLUSTER) {
      machine.peers.sendMessage(world.machine(node), handOver(world.machine(node), request));
    }
  }

  /** Returns the delivery of a request. The reply always goes through the cluster. */
  private Consumer<Speaker> handOver(Machine to, HandOverRequest request) {
    var replyTo =
        new Mailbox<AnnouncerCommand>(
            machine.host(),
            reply -> world.tell(to, machine, receiver -> request.replyTo().tell(reply)));
    var command =
        new ControllerCommand.HandOverRequested(
            new HandOverRequest(request.assignment(), replyTo), Optional.empty());
    return receiver -> receiver.actors.toController(command);
  }

  private Receive<AnnouncerCommand> start(IpAddress address) {
    AtomicReference<Receive<AnnouncerCommand>> announcer = new AtomicReference<>();
    Consumer<AnnouncerCommand> mailbox =
        message ->
            deliver(
                message instanceof HandOverDone done ? List.of(done.claim()) : List.of(),
                () -> handle(address, announcer.get(), message));
    announcer.set(
        new AnnouncerActor(new Mailbox<>(machine.host(), mailbox), context, address)
            .createReceive());
    return announcer.get();
  }

  /** A message to an announcer that has stopped is lost. */
  private void handle(
      IpAddress address, Receive<AnnouncerCommand> announcer, AnnouncerCommand message) {
    try {
      if (announcers.get(address) == announcer
          && Behaviors.stopped().equals(announcer.receiveMessage(message))) {
        announcers.remove(address);
      }
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void toAllocator(AllocatorCommand message) {
    speaker.elector.relay(message);
  }

  @Override
  public void toNodeFailureDetector(NodeEvidence evidence) {
    speaker.health.record(evidence);
  }

  @Override
  public void toCluster(List<Claim> claims) {
    speaker
        .others()
        .forEach(
            peer -> world.tell(machine, peer, receiver -> receiver.hear(asSent(claims), false)));
  }

  @Override
  public void toMember(String hostPort, List<Claim> claims) {
    speaker
        .others()
        .filter(peer -> peer.hostPort().equals(hostPort))
        .forEach(
            peer -> world.tell(machine, peer, receiver -> receiver.hear(asSent(claims), false)));
  }

  @Override
  public void toNode(String node, List<Claim> claims) {
    if (!claims.isEmpty() && world.bug != Bug.CLAIMS_NEED_THE_CLUSTER) {
      List<Claim> sent = asSent(claims);
      machine.peers.sendMessage(world.machine(node), receiver -> receiver.hear(sent, true));
    }
  }

  private List<Claim> asSent(List<Claim> claims) {
    return world.bug == Bug.CLAIMS_ARE_NEVER_IN_DOUBT
        ? claims.stream().map(claim -> claim.markedInDoubt(false)).toList()
        : claims;
  }
}
