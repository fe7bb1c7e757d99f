package io.herald.announcer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.actors.replication.Members;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.takeover.TakeoverWarmUp;
import io.herald.announcer.wire.AddressWire;
import io.herald.health.NodeEvidence;
import io.herald.health.peers.ClaimChannel;
import io.herald.health.peers.HandOverChannel;
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.List;

/**
 * The actor, one on each speaker, that decides which addresses this node announces. Its mailbox
 * serializes plans, node health, probe results and messages from other speakers. The decisions are
 * made in {@link AnnouncementCore}; this class connects that logic to Akka by implementing {@link
 * SpeakerOutput}.
 */
public final class AnnouncementController implements SpeakerOutput {

  /**
   * The destinations of the controller's messages, other than announcers and other controllers.
   *
   * @param allocator reaches the allocator, on whichever node it runs
   * @param health passes evidence that another node is alive to this speaker's failure detector
   * @param claimSender sends the named node a list of the addresses that this node announces. It
   *     uses the heartbeat sockets, and so reaches nodes that the Akka cluster does not
   */
  public record Receivers(
      ActorRef<AllocatorCommand> allocator,
      NodeEvidence.Receiver health,
      ClaimChannel claimSender,
      HandOverChannel handOvers) {}

  /** Learns when this speaker's shard is running, so that announcers can start in it. */
  public interface ShardListener {
    /** Called once, on the controller's thread. */
    void shardStarted();
  }

  private final ActorSystem<?> system;
  private final ActorRef<ControllerCommand> self;
  private final TimerScheduler<ControllerCommand> timers;
  private final Receivers receivers;
  private final MemberId memberId;
  private final OtherSpeakers otherSpeakers = new OtherSpeakers();

  private AnnouncementController(
      ActorContext<ControllerCommand> context,
      TimerScheduler<ControllerCommand> timers,
      Receivers receivers) {
    this.timers = timers;
    this.receivers = receivers;
    system = context.getSystem();
    self = context.getSelf();
    memberId = Members.memberId(Cluster.get(system).selfMember().uniqueAddress());
  }

  /**
   * Creates the controller's behavior, which also starts Cluster Sharding for the announcers.
   *
   * @param wire the packet I/O, which stores the addresses that this node answers for and outlives
   *     this actor
   */
  public static Behavior<ControllerCommand> create(
      String node,
      AddressWire wire,
      Receivers receivers,
      AnnouncerListener listener,
      ShardListener shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var out = new AnnouncementController(context, timers, receivers);
                  var announcerContext =
                      new AnnouncerContext(
                          node, out.memberId, wire, out, listener, System::nanoTime);
                  var region = AnnouncerActor.initSharding(context.getSystem(), announcerContext);
                  context.watchWith(region, ControllerCommand.Signal.SHARD_STOPPED);
                  TakeoverWarmUp.run();
                  var core = new AnnouncementCore(announcerContext, shard::shardStarted);
                  timers.startTimerWithFixedDelay(
                      ControllerCommand.Signal.TICK, Duration.ZERO, AnnouncementCore.TICK);
                  out.otherSpeakers.join(context);
                  return Behaviors.receiveMessage(
                      command -> {
                        core.handle(command);
                        return Behaviors.same();
                      });
                }));
  }

  @Override
  public void toAnnouncer(AnnouncerId id, AnnouncerCommand message) {
    otherSpeakers.send(system, memberId, id, message);
  }

  @Override
  public void toController(ControllerCommand message) {
    self.tell(message);
  }

  @Override
  public void toController(ControllerCommand message, Duration delay) {
    timers.startSingleTimer(message, delay);
  }

  @Override
  public void toAllocator(AllocatorCommand message) {
    receivers.allocator().tell(message);
  }

  @Override
  public void toNodeFailureDetector(NodeEvidence evidence) {
    receivers.health().receive(evidence);
  }

  @Override
  public void toCluster(List<Claim> claims) {
    otherSpeakers.tell(claims);
  }

  @Override
  public void toMember(String hostPort, List<Claim> claims) {
    otherSpeakers.tell(hostPort, claims);
  }

  @Override
  public void toNode(String node, List<Claim> claims) {
    receivers.claimSender().tell(node, claims);
  }

  @Override
  public void toNode(String node, HandOverRequest request) {
    receivers.handOvers().ask(node, request);
  }
}
