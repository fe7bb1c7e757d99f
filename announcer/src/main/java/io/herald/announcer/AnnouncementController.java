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
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.announcer.liveness.Forwarding;
import io.herald.announcer.liveness.Kubelet;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.standin.StandInTargets;
import io.herald.announcer.takeover.Knowledge;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.takeover.Takeover;
import io.herald.announcer.takeover.TakeoverWarmUp;
import io.herald.announcer.wire.AddressWire;
import io.herald.announcer.wire.ProbeResult;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor, one per speaker, that makes this node announce the right addresses. It collects facts
 * about the plan and the other nodes, lets {@link Takeover} decide for each affected address, and
 * instructs the address's {@link Announcer}. Pending addresses are reconciled every half second.
 */
public final class Announcers {

  private static final Logger log = LoggerFactory.getLogger(Announcers.class);

  /** The address of a dummy entity, whose only purpose is to start this speaker's lane (shard). */
  private static final IpAddress NO_ADDRESS = IpAddress.first(IpFamily.IPV4);

  private static final Duration TICK = Duration.ofMillis(500);

  /** By then a returning node has received the claims, and the lower epoch has yielded. */
  private static final Duration REANNOUNCE_AFTER = Duration.ofMillis(200);

  /** How long claims are repeated to speakers that have just joined, in case the first is lost. */
  private static final Duration NEW_MEMBER_PERIOD = Duration.ofSeconds(5);

  /** Messages to this node's announcers actor. */
  public interface Command {}

  /** The last plan of this process's previous actor system. It arrives before any other plan. */
  public record Resume(Plan plan) implements Command {}

  /** A newer plan, or the first one. */
  public record PlanChanged(Plan plan) implements Command {}

  /** The reports of all speakers, this one included, by node name. */
  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  /** The hello status of another speaker has changed. {@code process} is its incarnation. */
  public record HelloChanged(String node, HelloStatus status, long process) implements Command {}

  /** The candidates that the cluster's failure detector does not reach. */
  public record UnreachableChanged(Set<String> nodes) implements Command {}

  /** The results of this speaker's forwarding probes, by node. */
  public record ForwardingChanged(Map<String, Forwarding> results) implements Command {}

  /** The kernel of a node whose speaker is down has started or stopped answering probes. */
  public record NodeAnswers(String node, boolean answers) implements Command {}

  /** The nodes whose hello is watched. A failure of other nodes is noticed late or never. */
  public record WatchChanged(Set<String> nodes) implements Command {}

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

  /** Another speaker hands an address over to this node. */
  record HandOverRequested(HandOverRequest hand) implements Command {}

  /** The set of speakers that the cluster reaches has changed. */
  record SpeakersListed(Receptionist.Listing listing) implements Command {}

  private record KubeletListens(String node, boolean isUp) implements Command {}

  private record KubeletProbed(String node, Kubelet result) implements Command {}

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
  private final TimerScheduler<Command> timers;
  private final AnnouncerContext speaker;
  private final OtherSpeakers otherSpeakers;
  private final AtomicReference<OwnLinks> links;
  private final Runnable onReady;
  private final KubeletProbes kubelets;
  private final Knowledge knowledge;
  private final Reconciliation reconcile;
  private final Claims claims;
  private final NodeShutdown nodeShutdown;
  private final NodeStates nodes;
  private final NodeFeed feed;
  private final StandInTargets standInTargets;
  private final PodShutdown podShutdown;

  /** Whether a rival's announcement has been recorded since the stand-in targets were updated. */
  private boolean rivalSeen;

  private long membersChangedAt;
  private Map<String, SpeakerReport> reports = Map.of();
  private boolean ready;

  private Announcers(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      AnnouncerContext speaker,
      OtherSpeakers otherSpeakers,
      AtomicReference<OwnLinks> links,
      KubeletProbes kubelets,
      Runnable onReady) {
    this.context = context;
    this.timers = timers;
    this.speaker = speaker;
    this.otherSpeakers = otherSpeakers;
    this.links = links;
    this.onReady = onReady;
    this.kubelets = kubelets;
    knowledge = new Knowledge(speaker.node(), speaker.wire().announced(), System::nanoTime);
    reconcile = new Reconciliation(speaker, knowledge, this::awaitAnswer, () -> ready);
    nodeShutdown = new NodeShutdown(knowledge, System::nanoTime);
    AddressWire wire = speaker.wire();
    nodes = new NodeStates(speaker.node(), wire.canStandIn(), System::nanoTime);
    feed = NodeFeed.of(context.getSystem());
    standInTargets = new StandInTargets(speaker.node(), nodes, System::nanoTime, wire::standIn);
    podShutdown = new PodShutdown(speaker.node(), nodes);
    timers.startTimerWithFixedDelay(Event.TICK, Duration.ZERO, TICK);
    claims = new Claims(speaker, knowledge, reconcile, otherSpeakers::tell);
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
                  (id, message) ->
                      otherSpeakers
                          .at(id.lane())
                          .filter(other -> !id.lane().equals(lane))
                          .ifPresentOrElse(
                              other -> other.tell(message),
                              () -> AnnouncerSharding.tell(system, id, message)));
          AnnouncerSharding.start(system, speaker);
          TakeoverWarmUp.run();
          return Behaviors.withTimers(
              timers ->
                  new Announcers(context, timers, speaker, otherSpeakers, links, kubelets, onReady)
                      .receive());
        });
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Resume.class, this::onResume)
        .onMessage(PlanChanged.class, this::onPlan)
        .onMessage(ReportsChanged.class, this::onReports)
        .onMessage(WatchChanged.class, event -> evidence(() -> nodes.watch(event.nodes())))
        .onMessage(
            HelloChanged.class,
            event -> evidence(() -> nodes.hello(event.node(), event.status(), event.process())))
        .onMessage(
            UnreachableChanged.class, event -> evidence(() -> nodes.unreachable(event.nodes())))
        .onMessage(
            NodeAnswers.class,
            event -> evidence(() -> nodes.neighborProbe(event.node(), event.answers())))
        .onMessage(
            ForwardingChanged.class, event -> evidence(() -> nodes.forwarding(event.results())))
        .onMessage(
            KubeletProbed.class,
            event -> evidence(() -> nodes.kubelet(event.node(), event.result())))
        .onMessage(KubeletListens.class, this::onKubeletListens)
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

  // ---- facts

  private Behavior<Command> onResume(Resume earlier) {
    knowledge.resume(earlier.plan());
    return Behaviors.same();
  }

  private Behavior<Command> onPlan(PlanChanged changed) {
    knowledge
        .plan(changed.plan())
        .ifPresent(
            addresses -> {
              speaker.wire().updatePools(knowledge.plan().pools());
              speaker.wire().standBy(knowledge.candidacies());
              addresses.forEach(reconcile::of);
              standIn();
            });
    return Behaviors.same();
  }

  private Behavior<Command> onReports(ReportsChanged changed) {
    reports = changed.reports();
    Set<MacAddress> macs =
        changed.reports().values().stream()
            .flatMap(report -> report.links().stream())
            .flatMap(Link::macs)
            .collect(Collectors.toUnmodifiableSet());
    speaker.wire().updateSpeakers(macs);
    Set<IpAddress> affected = new HashSet<>();
    if (!knowledge.hasReports()) {
      affected.addAll(knowledge.candidacies());
    }
    knowledge
        .reports(changed.reports())
        .forEach(node -> affected.addAll(knowledge.sharedWith(node)));
    nodes.reports(reports);
    updateNodes();
    affected.forEach(reconcile::of);
    standIn();
    return Behaviors.same();
  }

  private Behavior<Command> evidence(Runnable update) {
    update.run();
    updateNodes();
    standIn();
    return Behaviors.same();
  }

  private void probeKubelets() {
    for (SpeakerReport report : nodes.awaitingConfirmation()) {
      context.pipeToSelf(
          kubelets.listens(report),
          (listens, failure) -> new KubeletListens(report.node(), failure == null && listens));
    }
    for (SpeakerReport report : nodes.kubeletsToProbe()) {
      // A probe that could not be sent proves nothing against the node.
      context.pipeToSelf(
          kubelets.probe(report),
          (result, failure) ->
              new KubeletProbed(report.node(), failure == null ? result : Kubelet.ANSWERS));
    }
  }

  private Behavior<Command> onKubeletListens(KubeletListens event) {
    return event.isUp() ? evidence(() -> nodes.confirmed(event.node())) : Behaviors.same();
  }

  /**
   * Updates what this node answers for without a claim: the addresses of nodes whose speakers are
   * down, and new clients of nodes that retire.
   */
  private void standIn() {
    rivalSeen = false;
    if (speaker.wire().canStandIn()) {
      standInTargets.update(knowledge.plan(), reports, knowledge::isWithItsOwner);
    }
    speaker.wire().answerNewClients(knowledge.newClientAddresses());
  }

  /** Decides again for the nodes that have changed, and publishes the new view. */
  private void updateNodes() {
    NodeView before = knowledge.nodes();
    NodeView now = nodes.view();
    if (!now.equals(before)) {
      feed.publish(now);
      knowledge.nodes(now).forEach(node -> nodeChanged(node, before.status(node), now));
    }
  }

  private void nodeChanged(String node, NodeStatus before, NodeView now) {
    NodeStatus status = now.status(node);
    log.atInfo()
        .addKeyValue("node", node)
        .addKeyValue("status", status)
        .addKeyValue("before", before)
        .addKeyValue(
            "failure",
            Optional.ofNullable(now.failures().get(node)).map(NodeFailure::describe).orElse("none"))
        .log("peer changed");
    if (status == NodeStatus.NODE_DOWN) {
      speaker.listener().lost(node);
    }
    knowledge.sharedWith(node).forEach(reconcile::of);
    if (status.isHeard()) {
      // It may answer for the same addresses: the node with the lower epoch yields at once.
      claims.tellAll(node);
      if (before == NodeStatus.NODE_DOWN) {
        timers.startSingleTimer(Event.REANNOUNCE, REANNOUNCE_AFTER);
      }
    }
  }

  private Behavior<Command> onReannounce() {
    knowledge.claims().forEach(claim -> speaker.wire().reannounce(claim.address()));
    return Behaviors.same();
  }

  private Behavior<Command> onLinks(LinksChanged changed) {
    updateLinks(links.get().with(changed.links()));
    knowledge.candidacies().forEach(reconcile::of);
    return Behaviors.same();
  }

  private void updateLinks(OwnLinks now) {
    links.set(now);
    knowledge.links(now);
  }

  private Behavior<Command> onClaimChanged(ClaimChanged changed) {
    IpAddress address = changed.claim().address();
    knowledge.claimed(changed.claim());
    if (claims.changed(address)) {
      context.getSelf().tell(Event.TELL_CHANGED);
    }
    reconcile.of(address);
    nodeShutdown.check();
    return Behaviors.same();
  }

  private Behavior<Command> onTellChanged() {
    // This scans the whole plan, so it runs once per batch and not for each of thousands of claims.
    standIn();
    claims.tellChanged();
    return Behaviors.same();
  }

  private Behavior<Command> onSilenced(Silenced silenced) {
    log.atWarn()
        .addKeyValue("addresses", silenced.addresses().size())
        .log("not answering until the LAN has been probed");
    silenced.addresses().forEach(reconcile::of);
    return Behaviors.same();
  }

  private Behavior<Command> onClaimsHeard(ClaimsHeard heard) {
    boolean repeated = heard.claims().stream().allMatch(knowledge::isRepeated);
    heard.claims().forEach(claim -> claims.onClaim(claim, heard.viaHello()));
    heard.claims().stream()
        .map(Claim::node)
        .filter(node -> !node.equals(speaker.node()))
        .distinct()
        .forEach(nodes::confirmed);
    // Around a partition, every speaker repeats its claims to all others twice a second.
    if (!repeated || rivalSeen) {
      updateNodes();
      standIn();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onRivalSeen(RivalSeen seen) {
    // The stand-in targets are updated on the next tick, as thousands of these can arrive at once.
    claims.onRivalSeen(seen.address(), seen.mac());
    rivalSeen = true;
    return Behaviors.same();
  }

  private Behavior<Command> onHandOverRequested(HandOverRequested received) {
    HandOverRequest hand = received.hand();
    IpAddress address = hand.assignment().address();
    String sender = OtherSpeakers.hostPort(hand.replyTo()).orElse("");
    if (knowledge.isOutdatedHandOver(address, sender)) {
      log.atInfo()
          .addKeyValue("address", address)
          .addKeyValue("sender", sender)
          .log("ignoring an outdated hand-over: another node announces the address");
    } else {
      speaker.send().accept(new LaneEntityId(speaker.lane(), address), hand);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onSpeakersListed(SpeakersListed changed) {
    otherSpeakers.update(changed.listing());
    knowledge.connected(otherSpeakers.hostPorts());
    membersChangedAt = System.nanoTime();
    claims.tellNewcomers(standInTargets.claims(knowledge.plan()));
    return Behaviors.same();
  }

  private Behavior<Command> onLaneStarted() {
    if (!ready) {
      ready = true;
      onReady.run();
      knowledge.candidacies().forEach(reconcile::of);
      // The allocator may have forgotten what an earlier actor system left on the wire.
      knowledge.claims().forEach(claim -> context.getSelf().tell(new ClaimChanged(claim)));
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
    reconcile.answered(probed.address(), probed.result());
    return Behaviors.same();
  }

  // ---- periodic work

  private Behavior<Command> onTick() {
    if (!ready) {
      ActorRef<Command> self = context.getSelf();
      speaker
          .send()
          .accept(
              new LaneEntityId(speaker.lane(), NO_ADDRESS),
              new Announcer.StandBy(
                  announcer -> {
                    announcer.tell(Announcer.Stop.INSTANCE);
                    self.tell(Event.LANE_STARTED);
                  }));
    }
    updateNodes();
    probeKubelets();
    standIn();
    reconcile.retryPending();
    claims.repeat();
    if (System.nanoTime() - membersChangedAt < NEW_MEMBER_PERIOD.toNanos()) {
      claims.tellNewcomers(standInTargets.claims(knowledge.plan()));
    }
    podShutdown.check();
    nodeShutdown.check();
    return Behaviors.same();
  }

  // ---- shutdown

  private Behavior<Command> onStepAside(StepAside command) {
    podShutdown.begin(command);
    return Behaviors.same();
  }

  private Behavior<Command> onDrain(Drain drain) {
    log.atInfo().addKeyValue("addresses", knowledge.claims().size()).log("draining");
    updateLinks(links.get().asLeaving());
    nodeShutdown.begin(() -> drain.replyTo().tell(Done.getInstance()));
    knowledge.claims().forEach(claim -> reconcile.of(claim.address()));
    nodeShutdown.check();
    return Behaviors.same();
  }
}
