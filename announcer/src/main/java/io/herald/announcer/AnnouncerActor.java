package io.herald.announcer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.cluster.Cluster;
import akka.cluster.sharding.typed.ClusterShardingSettings;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.sharding.AnnouncerMessageExtractor;
import io.herald.announcer.sharding.PinnedShardAllocationStrategy;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.ClaimOrder;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sharded actor that announces one address on one node. {@link AnnouncementController} decides
 * whether this node should answer ARP and NDP for the address. The announcer carries out those
 * decisions, and hand-overs with other nodes, one at a time.
 *
 * <pre>
 *        Announce or                   HandOver                 HandOverDone
 *  idle ────────────────▶ announcing ──────────▶ handing over ──────────────▶ stopped
 *        AcceptHandOver       │      ◀──────────      │                          ▲
 *                             │        Announce       │       StopAnswering      │
 *                             └───────────────────────┴──────────────────────────┘
 * </pre>
 *
 * <p><b>Sharding.</b> Each speaker has one shard, which is named after its cluster member ID and
 * pinned to it by {@link PinnedShardAllocationStrategy}. The entity ID is that member ID and the
 * address.
 *
 * <p><b>When a node dies,</b> the first live standby probes the LAN, and then starts an announcer
 * for the address in its own shard, with a higher epoch. The entity does not migrate. Akka would
 * move a shard only after removing the dead member, which takes seconds, and it does not know which
 * nodes can reach the address's subnet. The shard coordinator may also have died with the owner.
 *
 * <p><b>Frames.</b> The packet threads send the frames, and {@code ArpNdpResponder} builds the
 * replies, so that no client waits for a mailbox. The announcer controls both through the address's
 * entry in {@code AddressWire}: {@code announce} starts the replies and the gratuitous frames,
 * {@code stopAnnouncing} leaves only the replies, and {@code withdraw} ends those too. That entry
 * is also the announcer's state. It outlives the actor system, so clients get replies during a
 * restart and a new announcer continues where the last one stopped. Only announcers add new
 * entries. An urgent withdrawal bypasses them, and so does {@code PauseRecovery} after a long pause
 * of the process.
 *
 * <p><b>Messages.</b> The local controller sends {@link Prestart}, {@link Announce}, {@link
 * HandOver}, {@link AcceptHandOver}, {@link RefuseHandOver}, {@link StopAnswering} and {@link
 * Stop}. Announcers on different nodes exchange {@link HandOverRequest} and {@link HandOverDone},
 * which are declared in {@link AnnouncerCommand} because their class names are part of the network
 * format.
 */
public final class AnnouncerActor {

  /**
   * Starts the announcer in advance, so that a command that is likely to follow does not have to
   * wait for Cluster Sharding to create the entity.
   *
   * @param onReady receives the announcer's reference, on the announcer's thread
   */
  record Prestart(Consumer<ActorRef<AnnouncerCommand>> onReady) implements AnnouncerCommand {}

  /**
   * Tells the announcer to answer ARP or NDP for the address, and to send gratuitous frames.
   *
   * @param epoch the assignment's epoch, or a higher one in a takeover
   * @param provisional whether the plan has yet to confirm this epoch, as in a takeover
   * @param reason the explanation for the log
   */
  record Announce(Assignment assignment, long epoch, boolean provisional, String reason)
      implements AnnouncerCommand {}

  /**
   * Tells the announcer to hand the address over, and to answer until the other node confirms.
   *
   * @param assignment the address's assignment, with the epoch that the other node is to use
   * @param node the other node
   * @param to the cluster member ID of the other node's speaker
   */
  record HandOver(Assignment assignment, String node, MemberId to) implements AnnouncerCommand {}

  /**
   * Tells the announcer to take the address that another node hands over. The controller sends this
   * message after it has checked that the request is not outdated.
   */
  record AcceptHandOver(HandOverRequest request) implements AnnouncerCommand {}

  /**
   * Tells the announcer that the {@link HandOverRequest} which it passed to the controller is
   * outdated. An announcer that was started only by that request then stops.
   */
  enum RefuseHandOver implements AnnouncerCommand {
    INSTANCE
  }

  /**
   * Tells the announcer to stop answering ARP or NDP for the address at once.
   *
   * @param epoch this node's epoch when the controller decided. The message is ignored if the
   *     announcer has taken the address with a higher epoch since
   * @param reason the explanation for the log
   */
  record StopAnswering(long epoch, String reason) implements AnnouncerCommand {}

  /** Stops the actor. If this node answers for the address, the packet threads continue to. */
  enum Stop implements AnnouncerCommand {
    INSTANCE
  }

  /** The announcers' entity type. {@code GET /cluster/shards/announcer} shows their shards. */
  private static final EntityTypeKey<AnnouncerCommand> TYPE_KEY =
      EntityTypeKey.create(AnnouncerCommand.class, "announcer");

  /** Starts this speaker's shard region, and returns it. */
  static ActorRef<?> initSharding(ActorSystem<?> system, AnnouncerContext context) {
    return ClusterSharding.get(system)
        .init(
            Entity.of(TYPE_KEY, entity -> create(context, AnnouncerId.parse(entity.getEntityId())))
                .withStopMessage(Stop.INSTANCE)
                .withSettings(ClusterShardingSettings.create(system))
                .withAllocationStrategy(
                    new PinnedShardAllocationStrategy(Cluster.get(Adapter.toClassic(system))))
                .withMessageExtractor(new AnnouncerMessageExtractor<>()));
  }

  /** Sends a message through Cluster Sharding, which starts the announcer if necessary. */
  static void tell(ActorSystem<?> system, AnnouncerId id, AnnouncerCommand message) {
    ClusterSharding.get(system).entityRefFor(TYPE_KEY, id.toString()).tell(message);
  }

  /**
   * Creates the announcer's behavior. If {@code id} names another speaker, the actor stops at once
   * and its message is dropped. That happens when the speaker has left the cluster, because {@link
   * PinnedShardAllocationStrategy} then gives its shard to whichever speaker sends to it.
   */
  static Behavior<AnnouncerCommand> create(AnnouncerContext context, AnnouncerId id) {
    return Behaviors.setup(
        actor ->
            id.memberId().equals(context.memberId())
                ? new AnnouncerActor(actor.getSelf(), context, id.address()).createReceive()
                : Behaviors.stopped());
  }

  private static final Logger log = LoggerFactory.getLogger(AnnouncerActor.class);

  /**
   * How long to wait for a node that was asked to take an address before another node is asked. The
   * first standby may change at any moment, and two nodes that are asked would both take it.
   */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofMillis(400);

  private record PendingHandOver(MemberId to, long at) {}

  private final ActorRef<AnnouncerCommand> self;
  private final AnnouncerContext context;
  private final IpAddress address;
  private Optional<PendingHandOver> pendingHandOver = Optional.empty();

  /**
   * Creates an announcer that receives the messages sent to {@code self}. It needs no {@code
   * ActorContext}, so that the deterministic simulation can run it without an actor system.
   */
  public AnnouncerActor(
      ActorRef<AnnouncerCommand> self, AnnouncerContext context, IpAddress address) {
    this.self = self;
    this.context = context;
    this.address = address;
  }

  public Receive<AnnouncerCommand> createReceive() {
    return ReceiveBuilder.<AnnouncerCommand>create()
        .onMessage(Prestart.class, this::onPrestart)
        .onMessage(Announce.class, this::onAnnounce)
        .onMessage(HandOver.class, this::onHandOver)
        .onMessage(HandOverDone.class, this::onHandOverDone)
        .onMessage(HandOverRequest.class, this::onHandOverRequest)
        .onMessage(AcceptHandOver.class, this::onAcceptHandOver)
        .onMessage(StopAnswering.class, this::onStopAnswering)
        .onMessageEquals(RefuseHandOver.INSTANCE, this::stopIfIdle)
        .onMessageEquals(Stop.INSTANCE, Behaviors::stopped)
        .build();
  }

  private Behavior<AnnouncerCommand> onPrestart(Prestart command) {
    command.onReady().accept(self);
    return Behaviors.same();
  }

  private Behavior<AnnouncerCommand> onAnnounce(Announce command) {
    boolean takesOver = command.provisional() && announcedAddress().isEmpty();
    announce(command.assignment(), command.epoch(), command.provisional(), command.reason());
    if (takesOver) {
      // Notify the listener only after announcing, so that it cannot prolong the clients' outage.
      context.listener().tookOver(address);
    }
    return stopIfIdle();
  }

  /**
   * Stops the gratuitous frames, and asks the other node's announcer to take the address. This node
   * keeps replying to clients until {@link HandOverDone} arrives. A repeated request also goes over
   * the heartbeat sockets. After a node has been silent, TCP needs seconds to retransmit what Akka
   * has sent to it.
   */
  private Behavior<AnnouncerCommand> onHandOver(HandOver command) {
    long now = context.now();
    boolean waitsForAnotherNode =
        pendingHandOver
            .filter(pending -> !pending.to().equals(command.to()))
            .filter(pending -> now - pending.at() < HANDOVER_TIMEOUT.toNanos())
            .isPresent();
    if (announcedAddress().isPresent() && !waitsForAnotherNode) {
      context.wire().stopAnnouncing(address);
      HandOverRequest request = new HandOverRequest(command.assignment(), self);
      context.out().toAnnouncer(new AnnouncerId(command.to(), address), request);
      if (pendingHandOver.filter(pending -> pending.to().equals(command.to())).isPresent()) {
        context.out().toNode(command.node(), request);
      }
      pendingHandOver = Optional.of(new PendingHandOver(command.to(), now));
    }
    return stopIfIdle();
  }

  /**
   * Withdraws the address, because the new owner has confirmed that it answers. The confirmation is
   * ignored if this node has resumed announcing meanwhile, or outranks the new owner by {@link
   * ClaimOrder}.
   */
  private Behavior<AnnouncerCommand> onHandOverDone(HandOverDone done) {
    announcedAddress()
        .filter(AnnouncedAddress::announcementsStopped)
        .map(AnnouncedAddress::claim)
        .filter(own -> !ClaimOrder.outranks(own, done.claim()))
        .ifPresent(own -> context.stop(own, "handed over to node=" + done.claim().node()));
    return stopIfIdle();
  }

  /**
   * Passes another node's request to the controller, which has the plan and can tell whether the
   * request is outdated. The announcer keeps running even if it is idle, because the controller's
   * reply would be lost if it reached an entity that is stopping.
   */
  private Behavior<AnnouncerCommand> onHandOverRequest(HandOverRequest request) {
    context.out().toController(new ControllerCommand.HandOverRequested(request, Optional.of(self)));
    return Behaviors.same();
  }

  /**
   * Announces a handed-over address, if this node can, and confirms that to the old owner. A
   * speaker that gets no confirmation goes on answering, and asks again. A late copy of the request
   * that brought the address here is ignored while this node hands the address on, because
   * announcing again would cancel that hand-over.
   */
  private Behavior<AnnouncerCommand> onAcceptHandOver(AcceptHandOver command) {
    Assignment handed = command.request().assignment();
    Optional<AnnouncedAddress> received =
        announcedAddress().filter(own -> own.claim().epoch() >= handed.epoch());
    if (pendingHandOver.isPresent()
        && received.filter(AnnouncedAddress::announcementsStopped).isPresent()) {
      return Behaviors.same();
    }
    Optional<Claim> existing =
        received.filter(own -> !own.announcementsStopped()).map(AnnouncedAddress::claim);
    if (existing.isPresent() || context.accepts(handed)) {
      Claim claim = existing.orElseGet(() -> announce(handed, handed.epoch(), true, "handed over"));
      command.request().replyTo().tell(new HandOverDone(claim));
    }
    return stopIfIdle();
  }

  private Behavior<AnnouncerCommand> onStopAnswering(StopAnswering command) {
    announcedAddress()
        .map(AnnouncedAddress::claim)
        .filter(own -> own.epoch() <= command.epoch())
        .ifPresent(own -> context.stop(own, command.reason()));
    return stopIfIdle();
  }

  /** Stops the actor unless this node answers for the address. */
  private Behavior<AnnouncerCommand> stopIfIdle() {
    return announcedAddress().isPresent() ? Behaviors.same() : Behaviors.stopped();
  }

  /**
   * Makes the packet threads answer for the address, and returns the resulting {@link Claim}. If
   * this node already answers with an epoch above {@code epoch}, it keeps the higher one.
   */
  private Claim announce(Assignment assignment, long epoch, boolean provisional, String reason) {
    Optional<AnnouncedAddress> before = announcedAddress();
    long highest = Math.max(epoch, before.map(own -> own.claim().epoch()).orElse(0L));
    Claim claim = new Claim(address, context.node(), highest, provisional);
    if (before.filter(own -> own.matches(claim, assignment)).isPresent()) {
      return claim;
    }
    long since =
        before
            .filter(own -> own.claim().epoch() == highest)
            .map(AnnouncedAddress::since)
            .orElseGet(context::now);
    context.wire().announce(new AnnouncedAddress(claim, assignment, since));
    pendingHandOver = Optional.empty();
    log.atInfo()
        .addKeyValue("address", address)
        .addKeyValue("epoch", highest)
        .addKeyValue("provisional", provisional)
        .addKeyValue("links", context.linksIn(assignment))
        .addKeyValue("services", assignment.services())
        .addKeyValue("reason", reason)
        .log("announcing");
    context.out().toController(new ControllerCommand.ClaimChanged(claim));
    return claim;
  }

  private Optional<AnnouncedAddress> announcedAddress() {
    return context.announcedAddress(address);
  }
}
