package io.herald.health;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.Members;
import io.herald.health.heartbeat.HeartbeatService;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.heartbeat.Suspicion;
import io.herald.health.liveness.NodeStates;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.health.peers.MemberHosts;
import io.herald.health.peers.PeerMessages;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that decides which other nodes have failed. Each speaker runs one, and it is the only
 * writer of that speaker's {@link NodeView}, which the announcers, the allocator and the cluster
 * management read.
 *
 * <p>A failure is detected in these steps:
 *
 * <ol>
 *   <li>{@link PeerDirectory} selects the speakers to watch, such as the owners of the addresses
 *       for which this node is a standby. The owner announces an address, and a standby takes it
 *       over if the owner fails.
 *   <li>The heartbeat service, on its own thread, reports an {@link Observation} when a watched
 *       speaker stops sending heartbeats. The observation also says whether the node's kernel still
 *       answers. If it does not, the node is down and a standby takes over. If it does, only the
 *       speaker is down, and the other speakers stand in for it: they answer ARP and NDP on its
 *       behalf.
 *   <li>If the heartbeats of all speakers stop together, this node may be the one that is cut off.
 *       Takeovers then wait until a {@link LanCheck} shows that this node still has a network.
 *   <li>A node that runs without its speaker may fail later. The results of ARP, kubelet and
 *       forwarding probes therefore arrive as {@link NodeEvidence}.
 *   <li>A speaker that is not watched sends slow heartbeats, one per {@code
 *       HeartbeatSettings.IDLE_INTERVAL}. It counts as unreachable when they stop. If no heartbeat
 *       has ever arrived from a node, Akka's failure detector decides.
 * </ol>
 *
 * <p>This class only connects these sources. It passes all evidence to {@link HealthTracker}, and
 * publishes the view that {@link NodeStates} derives from it.
 */
public final class NodeFailureDetector {
  private static final Logger log = LoggerFactory.getLogger(NodeFailureDetector.class);

  /** A message to the {@link NodeFailureDetector} actor. */
  public sealed interface Command {}

  /**
   * The services that the failure detector uses. The caller owns them, so the heartbeat port stays
   * open when the actor stops.
   *
   * @param onForeignHost receives the IP address of each speaker whose heartbeats show that it
   *     belongs to another Akka cluster
   */
  public record Setup(
      HeartbeatPort heartbeat,
      PeerMessages messages,
      HeartbeatKeys keys,
      KubeletProbes kubelets,
      LanHostProbes lan,
      Consumer<String> onForeignHost) {}

  /** Receives the failure detector's output on the actor's thread, and must not block. */
  public interface Listener extends PeerMessages.Receiver {
    /** Receives the health of the other nodes on registration, and after each change. */
    void healthChanged(NodeHealthView health);
  }

  /** Registers the failure detector's only listener, replacing the previous one. */
  public record Listen(Listener listener) implements Command {}

  /** Delivers a probe result or another fact that bears on the health of other nodes. */
  public record Evidence(NodeEvidence evidence) implements Command {}

  /** Delivers the latest report that each speaker has published about itself, by node name. */
  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  /** Delivers the allocator's new plan, which names the owner and the standbys of each address. */
  public record PlanChanged(Plan plan) implements Command {}

  /**
   * Delivers the allocator's new table of spread addresses. The owner of such an address
   * distributes its connections over several nodes.
   */
  public record SpreadChanged(List<SpreadAddress> table) implements Command {}

  /**
   * Delivers the secret on which the cluster members have agreed. That secret signs the heartbeats
   * unless keys are configured for the speakers.
   */
  public record SecretChanged(MeshKey secret) implements Command {}

  /** Tells this actor to reread the configured keys that sign heartbeats, as after a rotation. */
  public record KeysChanged() implements Command {}

  private record Observed(Observation observation) implements Command {}

  /**
   * Reports that the heartbeats of {@code peer} have stopped and that none arrive from any other
   * speaker either, so this node may be cut off.
   */
  private record ContactLost(InetSocketAddress peer) implements Command {}

  private record PeerSnapshot(List<PeerView> peers) implements Command {}

  private enum Event implements Command {
    MEMBERS,
    TICK,
    /** An additional tick, while a decision about a node is imminent. */
    SHORT_TICK,
    /**
     * Publishes the health of the other nodes. The actor sends this message to itself, so that it
     * first applies all probe results and heartbeat changes that are already in its mailbox.
     */
    PUBLISH
  }

  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final HeartbeatService heartbeats;
  private final NodeFeed feed;
  private final HealthTracker tracker;
  private final MemberHosts members;
  private final PeerDirectory directory;

  private Listener listener = health -> {};
  private Plan plan = Plan.EMPTY;
  private List<SpreadAddress> spread = List.of();
  private Set<String> unreachable = Set.of();
  private boolean hasUnpublishedEvidence;

  /** The IP addresses of the unwatched speakers whose slow heartbeats have stopped. */
  private final Set<String> expiredHosts = new HashSet<>();

  private Optional<LanCheck> lanCheck = Optional.empty();
  private Optional<MeshKeys> signingKeys = Optional.empty();

  /**
   * Creates the failure detector of the speaker on {@code node}.
   *
   * @param canStandIn whether this speaker can answer ARP and NDP on behalf of a node whose speaker
   *     is down. If not, such a node counts as down itself
   */
  public static Behavior<Command> create(
      String node, boolean canStandIn, TakeoverTiming timing, Setup setup) {
    return Behaviors.setup(
        context -> {
          var states = new NodeStates(node, canStandIn, timing, System::nanoTime);
          return Behaviors.withTimers(
              timers -> new NodeFailureDetector(context, timers, states, setup).receive(context));
        });
  }

  private NodeFailureDetector(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeStates states,
      Setup setup) {
    this.timers = timers;
    this.setup = setup;
    self = context.getSelf();
    heartbeats = setup.heartbeat().service();
    feed = NodeFeed.of(context.getSystem());
    tracker = new HealthTracker(states, setup.kubelets(), this::post, this::publish);
    members = new MemberHosts(Cluster.get(context.getSystem()));
    directory = new PeerDirectory(setup.heartbeat().local());
    setup.heartbeat().listen(this::postObservation);
  }

  private Behavior<Command> receive(ActorContext<Command> context) {
    Members.poll(context, timers, Event.MEMBERS);
    timers.startTimerWithFixedDelay(Event.TICK, HealthTracker.TICK);
    return Behaviors.receive(Command.class)
        .onMessage(Listen.class, next -> run(() -> onListen(next)))
        .onMessage(Evidence.class, added -> run(() -> record(added.evidence())))
        .onMessageEquals(Event.TICK, () -> run(this::onTick))
        .onMessageEquals(Event.SHORT_TICK, () -> run(this::onShortTick))
        .onMessageEquals(Event.PUBLISH, () -> run(this::publishPending))
        .onMessage(ReportsChanged.class, changed -> run(() -> onReports(changed.reports())))
        .onMessage(PlanChanged.class, changed -> run(() -> onPlan(changed.plan(), spread)))
        .onMessage(SpreadChanged.class, changed -> run(() -> onPlan(plan, changed.table())))
        .onMessageEquals(Event.MEMBERS, () -> run(this::onMembers))
        .onMessage(Observed.class, observed -> run(() -> onObservation(observed.observation())))
        .onMessage(
            PeerSnapshot.class, snapshot -> run(() -> snapshot.peers().forEach(this::onPeer)))
        .onMessage(ContactLost.class, lost -> run(() -> onContactLost(lost.peer())))
        .onMessage(SecretChanged.class, changed -> run(() -> onSecret(changed.secret())))
        .onMessage(KeysChanged.class, changed -> run(this::updateKeys))
        .build();
  }

  private static Behavior<Command> run(Runnable action) {
    action.run();
    return Behaviors.same();
  }

  /** Sends evidence to this actor's mailbox. Any thread may call this method. */
  private void post(NodeEvidence evidence) {
    self.tell(new Evidence(evidence));
  }

  /**
   * Passes an observation from the heartbeat thread to this actor's mailbox. If the last reachable
   * peer has gone silent, {@link ContactLost} is sent first, so that takeovers are already on hold
   * when that peer is recorded as down.
   */
  private void postObservation(Observation observation) {
    if (observation instanceof Observation.Suspected suspected
        && suspected.reason() == Suspicion.SILENT
        && !heartbeats.hearsAnyPeer()) {
      self.tell(new ContactLost(suspected.peer()));
    }
    self.tell(new Observed(observation));
  }

  /**
   * Records evidence about a node's health, and publishes the result only after the messages that
   * are already in the mailbox. When a partition heals, the return of dozens of nodes thus causes
   * only a few updates.
   */
  private void record(NodeEvidence evidence) {
    tracker.add(evidence);
    if (!hasUnpublishedEvidence) {
      hasUnpublishedEvidence = true;
      self.tell(Event.PUBLISH);
    }
  }

  private void publishPending() {
    if (hasUnpublishedEvidence) {
      hasUnpublishedEvidence = false;
      tracker.refresh();
      scheduleShortTick();
    }
  }

  private void onShortTick() {
    tracker.tick();
    scheduleShortTick();
  }

  private void scheduleShortTick() {
    if (tracker.isUrgent() && !timers.isTimerActive(Event.SHORT_TICK)) {
      timers.startSingleTimer(Event.SHORT_TICK, HealthTracker.SHORT_TICK);
    }
  }

  private void onListen(Listen next) {
    listener = next.listener();
    publish(tracker.current());
  }

  private void publish(NodeHealthView next) {
    listener.healthChanged(next);
    if (!next.view().equals(feed.current())) {
      feed.publish(next.view());
    }
  }

  private void onTick() {
    onShortTick();
    checkLan();
  }

  private void onReports(Map<String, SpeakerReport> reports) {
    Set<InetSocketAddress> changed = directory.updateReports(reports);
    record(new NodeEvidence.Reports(reports));
    setup.messages().updateAddresses(directory.addressesByNode());
    updatePeers();
    updateUnreachable();
    // Fetch the heartbeat status of the speakers whose reports have changed. Their heartbeats may
    // have arrived earlier, and were ignored if no report gave a node name for their address.
    heartbeats.withPeers(
        peers ->
            self.tell(
                new PeerSnapshot(
                    peers.stream().filter(peer -> changed.contains(peer.peer())).toList())));
  }

  private void onPlan(Plan nextPlan, List<SpreadAddress> nextSpread) {
    plan = nextPlan;
    spread = nextSpread;
    tracker.add(new NodeEvidence.Planned(plan));
    if (directory.updateCandidates(plan, spread)) {
      updatePeers();
      updateUnreachable();
    }
  }

  private void onMembers() {
    if (directory.updateMembers(members.byAge(), members.joining())) {
      updatePeers();
    }
    updateUnreachable();
  }

  private void updatePeers() {
    PeerSet peers = directory.peers();
    heartbeats.updatePeers(peers);
    Stream<String> watched =
        peers.watched().stream().flatMap(peer -> directory.nodeAt(peer).stream());
    record(new NodeEvidence.Watched(watched.collect(Collectors.toSet())));
  }

  /**
   * Records which nodes have stopped sending heartbeats while this speaker was not watching them,
   * or cannot be reached by Akka. Such a node counts as down unless its heartbeats say otherwise.
   * Only the nodes that announce, may take over or serve a Service address are considered.
   */
  private void updateUnreachable() {
    Set<String> lost = directory.lostCandidates(members.lost().or(expiredHosts::contains));
    if (!lost.equals(unreachable)) {
      unreachable = lost;
      record(new NodeEvidence.Unreachable(lost));
    }
  }

  private void onObservation(Observation observation) {
    InetSocketAddress peer = observation.peer();
    if (observation instanceof Observation.Alive alive) {
      recordStatus(peer, HeartbeatStatus.HEARD, alive.incarnation());
    } else if (observation instanceof Observation.Leaving leaving) {
      recordStatus(peer, HeartbeatStatus.LEAVING, leaving.incarnation());
    } else if (observation instanceof Observation.Suspected suspected) {
      log.atInfo()
          .addKeyValue("peer", peer)
          .addKeyValue("reason", suspected.reason())
          .log("peer suspected");
      // Tell a dead node from a dead speaker. With every reason but SILENT, the node's kernel has
      // answered, so only the speaker's process is missing.
      boolean silent = suspected.reason() == Suspicion.SILENT;
      recordStatus(peer, silent ? HeartbeatStatus.SILENT : HeartbeatStatus.NO_PROCESS, 0);
      if (suspected.reason() == Suspicion.STALLED) {
        directory.nodeAt(peer).ifPresent(node -> record(new NodeEvidence.Stalled(node)));
      }
    } else if (observation instanceof Observation.Expired) {
      // The heartbeats of a peer that this speaker was not watching have stopped, and no probe has
      // shown whether its node or only its process is gone. Count it as unreachable rather than as
      // dead, so that its kubelet is probed first.
      recordStatus(peer, HeartbeatStatus.UNKNOWN, 0);
      expiredHosts.add(peer.getAddress().getHostAddress());
      updateUnreachable();
      record(new NodeEvidence.Unreachable(unreachable));
    } else if (observation instanceof Observation.MessageReceived message) {
      onPeerMessage(peer, message.content());
    } else if (observation instanceof Observation.ForeignCluster) {
      setup.onForeignHost().accept(peer.getAddress().getHostAddress());
    }
  }

  private void onPeer(PeerView peer) {
    switch (peer.status()) {
      case ALIVE -> recordStatus(peer.peer(), HeartbeatStatus.HEARD, peer.incarnation());
      case LEAVING -> recordStatus(peer.peer(), HeartbeatStatus.LEAVING, peer.incarnation());
      case DEAD -> recordStatus(peer.peer(), HeartbeatStatus.SILENT, 0);
      case UNKNOWN -> {}
    }
  }

  private void recordStatus(InetSocketAddress peer, HeartbeatStatus status, long process) {
    if (status.isArriving()) {
      expiredHosts.remove(peer.getAddress().getHostAddress());
    }
    directory
        .nodeAt(peer)
        .ifPresent(node -> record(new NodeEvidence.Heartbeat(node, status, process)));
  }

  private void onPeerMessage(InetSocketAddress peer, byte[] message) {
    // Publish pending health changes before passing on the peer's message, so that the listener
    // already knows that the peer is alive.
    publishPending();
    try {
      setup.messages().receive(peer, message, listener);
    } catch (IllegalArgumentException e) {
      log.atDebug()
          .addKeyValue("peer", peer)
          .setCause(e)
          .log("ignoring an invalid message on the heartbeat port");
    }
  }

  /** Puts takeovers on hold, and starts to check whether this node still has a network. */
  private void onContactLost(InetSocketAddress peer) {
    Optional<String> node = directory.nodeAt(peer);
    if (node.isPresent() && !tracker.needsLanCheck()) {
      log.info(
          "no heartbeats arrive from any speaker: takeovers wait until another host shows that this node is not cut off");
      NodeIdentity silent = directory.identityOf(node.get());
      lanCheck =
          Optional.of(new LanCheck(setup.lan(), setup.heartbeat(), silent, System.nanoTime()));
      record(new NodeEvidence.ContactLost());
      checkLan();
    }
  }

  private void checkLan() {
    if (tracker.needsLanCheck()) {
      lanCheck.orElseThrow().run(result -> post(new NodeEvidence.LanChecked(result)));
    }
  }

  private void onSecret(MeshKey secret) {
    setup.keys().agreed(secret);
    updateKeys();
  }

  private void updateKeys() {
    Optional<MeshKeys> current = setup.keys().current();
    if (!current.equals(signingKeys)) {
      signingKeys = current;
      current.ifPresent(heartbeats::updateKeys);
    }
  }
}
