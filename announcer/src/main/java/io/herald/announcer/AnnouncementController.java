package io.herald.announcer;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.TakeoverWarmUp;
import io.herald.announcer.wire.AddressWire;
import io.herald.announcer.wire.ProbeResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor, one per speaker, that makes this node announce the right addresses. Its mailbox puts
 * plans, claims and evidence about other nodes in order. Each updates the {@link SituationTracker},
 * and {@link Reconciliation} then acts on the affected addresses. Pending addresses are reconciled
 * every half second.
 */
public final class AnnouncementController {

  private static final Logger log = LoggerFactory.getLogger(AnnouncementController.class);

  private static final Duration TICK = Duration.ofMillis(500);

  /** By then a returning node has received the claims, and the lower epoch has yielded. */
  private static final Duration REANNOUNCE_AFTER = Duration.ofMillis(200);

  /** Messages to this node's announcers actor. */
  public interface Command {}

  /** The last plan of this process's previous actor system. It arrives before any other plan. */
  public record Resume(Plan plan) implements Command {}

  /** A newer plan, or the first one. */
  public record PlanChanged(Plan plan) implements Command {}

  /** The reports of all speakers, this one included, by node name. */
  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  /** This node's usable interfaces. */
  public record LinksChanged(List<Link> links) implements Command {}

  /**
   * This speaker is about to stop: hand every address over to its first living standby.
   *
   * @param replyTo is told when no address is left that another node could take now or soon
   */
  public record Drain(ActorRef<Done> replyTo) implements Command {}

  /**
   * This speaker's pod is stopping but its node stays up, so other speakers will stand in for it
   * and no address moves.
   *
   * @param since when this speaker told the others that it is leaving, as {@link System#nanoTime}
   * @param leaving tells the others whether this speaker is leaving
   * @param replyTo is told when another speaker stands in for this node
   */
  public record StepAside(long since, Consumer<Boolean> leaving, ActorRef<Done> replyTo)
      implements Command {}

  /** This node has started or stopped answering with this claim. */
  record ClaimChanged(Claim claim) implements Command {}

  /**
   * Claims of another speaker.
   *
   * @param viaHello whether they came over the heartbeat sockets, which the reply must use too
   */
  public record ClaimsHeard(List<Claim> claims, boolean viaHello) implements Command {}

  /**
   * The wire has withdrawn these addresses, because this process was paused for so long that other
   * nodes may have taken them over.
   */
  public record Silenced(Set<IpAddress> addresses) implements Command {}

  /** Another speaker, with this hardware address, announces an address that this node announces. */
  public record RivalSeen(IpAddress address, MacAddress mac) implements Command {}

  /**
   * Another speaker hands an address over to this node.
   *
   * @param waiting the announcer that received the request, if it came through the sharding
   */
  record HandOverRequested(HandOverRequest hand, Optional<ActorRef<AnnouncerCommand>> waiting)
      implements Command {}

  /** The set of speakers that the cluster reaches has changed. */
  record SpeakersListed(Receptionist.Listing listing) implements Command {}

  private record Probed(IpAddress address, ProbeResult result) implements Command {}

  private enum Event implements Command {
    TICK,
    /** Claims have changed and have to be sent to the other speakers. */
    TELL_CHANGED,
    /** A node is back, and may have announced the same addresses as this node meanwhile. */
    REANNOUNCE,
    /** The first entity of this node's lane is running. */
    LANE_STARTED
  }

  private final ActorContext<Command> context;
  private final AnnouncerContext speaker;
  private final OtherSpeakers otherSpeakers;
  private final AtomicReference<OwnLinks> links;
  private final OwnLane lane;
  private final SituationTracker tracker;
  private final NodeStates nodes;
  private final Reconciliation reconciliation;
  private final Claims claims;
  private final PeerChanges peers;
  private final KubeletWatch kubeletWatch;
  private final StandInDuty standIn;
  private final NodeShutdown nodeShutdown;
  private final PodShutdown podShutdown;

  private AnnouncementController(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      AnnouncerContext speaker,
      OtherSpeakers otherSpeakers,
      AtomicReference<OwnLinks> links,
      KubeletProbes kubelets,
      Runnable onReady) {
    this.context = context;
    this.speaker = speaker;
    this.otherSpeakers = otherSpeakers;
    this.links = links;
    lane = new OwnLane(speaker, onReady);
    tracker = new SituationTracker(speaker.node(), speaker.wire().announced(), System::nanoTime);
    nodes = new NodeStates(speaker.node(), speaker.wire().canStandIn(), System::nanoTime);
    reconciliation = new Reconciliation(speaker, tracker, this::awaitAnswer, lane::hasStarted);
    claims = new Claims(speaker, tracker, reconciliation, otherSpeakers::tell);
    NodeFeed feed = NodeFeed.of(context.getSystem());
    Runnable reannounce = () -> timers.startSingleTimer(Event.REANNOUNCE, REANNOUNCE_AFTER);
    peers = new PeerChanges(speaker, tracker, nodes, feed, reconciliation, claims, reannounce);
    kubeletWatch = new KubeletWatch(nodes, kubelets, context.getSelf()::tell);
    standIn = new StandInDuty(speaker, tracker, nodes);
    nodeShutdown = new NodeShutdown(tracker, System::nanoTime);
    podShutdown = new PodShutdown(speaker.node(), nodes);
    timers.startTimerWithFixedDelay(Event.TICK, Duration.ZERO, TICK);
    otherSpeakers.join(context);
  }

  /**
   * Creates the actor.
   *
   * @param wire holds the addresses that this node answers for, and outlives this actor
   * @param courier carries claims to speakers that the cluster does not reach
   * @param allocator the allocator, wherever it runs
   * @param kubelets probes nodes whose speakers are down
   * @param onReady called once when this node's lane has started, on the actor's thread: only then
   *     may the plan name this node
   */
  public static Behavior<Command> create(
      String node,
      AddressWire wire,
      ClaimCourier courier,
      ActorRef<AllocatorCommand> allocator,
      KubeletProbes kubelets,
      Runnable onReady,
      AnnouncerListener listener) {
    return Behaviors.setup(
        context -> {
          ActorSystem<?> system = context.getSystem();
          ActorRef<Command> self = context.getSelf();
          AtomicReference<OwnLinks> links = new AtomicReference<>(OwnLinks.UNKNOWN);
          Lane lane = Lane.of(Cluster.get(system).selfMember().uniqueAddress());
          OtherSpeakers otherSpeakers = new OtherSpeakers();
          AnnouncerContext speaker =
              new AnnouncerContext(
                  node,
                  lane,
                  wire,
                  courier,
                  allocator,
                  self,
                  listener,
                  links::get,
                  (id, message) -> otherSpeakers.send(system, lane, id, message));
          AnnouncerSharding.start(system, speaker);
          TakeoverWarmUp.run();
          return Behaviors.withTimers(
              timers ->
                  new AnnouncementController(
                          context, timers, speaker, otherSpeakers, links, kubelets, onReady)
                      .receive());
        });
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Resume.class, this::onResume)
        .onMessage(PlanChanged.class, this::onPlan)
        .onMessage(ReportsChanged.class, this::onReports)
        .onMessage(NodeEvidence.class, this::onEvidence)
        .onMessage(LinksChanged.class, this::onLinks)
        .onMessage(Probed.class, this::onProbed)
        .onMessage(ClaimChanged.class, this::onClaimChanged)
        .onMessage(ClaimsHeard.class, this::onClaimsHeard)
        .onMessage(RivalSeen.class, this::onRivalSeen)
        .onMessage(HandOverRequested.class, this::onHandOverRequested)
        .onMessage(Silenced.class, this::onSilenced)
        .onMessage(SpeakersListed.class, this::onSpeakersListed)
        .onMessage(Drain.class, this::onDrain)
        .onMessage(StepAside.class, this::onStepAside)
        .onMessageEquals(Event.LANE_STARTED, this::onLaneStarted)
        .onMessageEquals(Event.TICK, this::onTick)
        .onMessageEquals(Event.TELL_CHANGED, this::onTellChanged)
        .onMessageEquals(Event.REANNOUNCE, this::onReannounce)
        .build();
  }

  private Behavior<Command> onResume(Resume earlier) {
    tracker.resume(earlier.plan());
    return Behaviors.same();
  }

  private Behavior<Command> onPlan(PlanChanged changed) {
    tracker
        .applyPlan(changed.plan())
        .ifPresent(
            addresses -> {
              speaker.wire().updatePools(tracker.plan().pools());
              speaker.wire().standBy(tracker.candidacies());
              addresses.forEach(reconciliation::reconcile);
              standIn.update();
            });
    return Behaviors.same();
  }

  private Behavior<Command> onReports(ReportsChanged changed) {
    peers.applyReports(changed.reports());
    standIn.update(changed.reports());
    return Behaviors.same();
  }

  private Behavior<Command> onEvidence(NodeEvidence evidence) {
    evidence.addTo(nodes);
    peers.refreshView();
    standIn.update();
    return Behaviors.same();
  }

  private Behavior<Command> onReannounce() {
    tracker.own().claims().forEach(claim -> speaker.wire().reannounce(claim.address()));
    return Behaviors.same();
  }

  private Behavior<Command> onLinks(LinksChanged changed) {
    updateLinks(links.get().with(changed.links()));
    tracker.candidacies().forEach(reconciliation::reconcile);
    return Behaviors.same();
  }

  private void updateLinks(OwnLinks now) {
    links.set(now);
    tracker.updateLinks(now);
  }

  private Behavior<Command> onClaimChanged(ClaimChanged changed) {
    IpAddress address = changed.claim().address();
    tracker.recordOwnClaim(changed.claim());
    if (claims.recordChange(address)) {
      context.getSelf().tell(Event.TELL_CHANGED);
    }
    reconciliation.reconcile(address);
    nodeShutdown.advance();
    return Behaviors.same();
  }

  private Behavior<Command> onTellChanged() {
    standIn.update();
    claims.tellChanged();
    return Behaviors.same();
  }

  private Behavior<Command> onSilenced(Silenced silenced) {
    log.atWarn()
        .addKeyValue("addresses", silenced.addresses().size())
        .log("not answering until the LAN has been probed");
    silenced.addresses().forEach(reconciliation::reconcile);
    return Behaviors.same();
  }

  private Behavior<Command> onClaimsHeard(ClaimsHeard heard) {
    boolean repeated = heard.claims().stream().allMatch(tracker::isRepeated);
    heard.claims().forEach(claim -> claims.onClaim(claim, heard.viaHello()));
    peers.confirmClaimants(heard.claims());
    // Around a partition, every speaker repeats its claims to all others twice a second.
    if (!repeated || standIn.isOutdated()) {
      peers.refreshView();
      standIn.update();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onRivalSeen(RivalSeen seen) {
    // The stand-in targets are updated on the next tick, as thousands of these can arrive at once.
    claims.onRivalSeen(seen.address(), seen.mac());
    standIn.markOutdated();
    return Behaviors.same();
  }

  private Behavior<Command> onHandOverRequested(HandOverRequested received) {
    reconciliation.checkHandOver(received.hand(), received.waiting());
    return Behaviors.same();
  }

  private Behavior<Command> onSpeakersListed(SpeakersListed changed) {
    otherSpeakers.update(changed.listing());
    tracker.peers().updateConnected(otherSpeakers.hostPorts());
    claims.recordMembersChanged();
    claims.tellNewcomers(standIn::absentClaims);
    return Behaviors.same();
  }

  private Behavior<Command> onLaneStarted() {
    if (!lane.hasStarted()) {
      lane.markStarted();
      tracker.candidacies().forEach(reconciliation::reconcile);
      // The allocator may have forgotten what an earlier actor system left on the wire.
      tracker.own().claims().forEach(claim -> context.getSelf().tell(new ClaimChanged(claim)));
    }
    return Behaviors.same();
  }

  private void awaitAnswer(IpAddress address, CompletionStage<ProbeResult> answer) {
    context.pipeToSelf(
        answer,
        (result, failure) ->
            new Probed(
                address,
                failure == null ? result : new ProbeResult.NotProbed(address, failure.toString())));
  }

  private Behavior<Command> onProbed(Probed probed) {
    reconciliation.applyProbeResult(probed.address(), probed.result());
    return Behaviors.same();
  }

  private Behavior<Command> onTick() {
    if (!lane.hasStarted()) {
      ActorRef<Command> self = context.getSelf();
      lane.requestStart(() -> self.tell(Event.LANE_STARTED));
    }
    peers.refreshView();
    kubeletWatch.sendDueProbes();
    standIn.update();
    reconciliation.retryPending();
    claims.repeat();
    claims.tellNewcomers(standIn::absentClaims);
    podShutdown.advance();
    nodeShutdown.advance();
    return Behaviors.same();
  }

  private Behavior<Command> onStepAside(StepAside command) {
    podShutdown.begin(command);
    return Behaviors.same();
  }

  private Behavior<Command> onDrain(Drain drain) {
    log.atInfo().addKeyValue("addresses", tracker.own().claims().size()).log("draining");
    updateLinks(links.get().asLeaving());
    nodeShutdown.begin(() -> drain.replyTo().tell(Done.getInstance()));
    tracker.own().claims().forEach(claim -> reconciliation.reconcile(claim.address()));
    nodeShutdown.advance();
    return Behaviors.same();
  }
}
