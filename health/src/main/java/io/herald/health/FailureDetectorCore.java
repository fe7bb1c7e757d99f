package io.herald.health;

import io.herald.actors.inbox.Inbox;
import io.herald.health.NodeFailureDetector.Command;
import io.herald.health.NodeFailureDetector.Evidence;
import io.herald.health.NodeFailureDetector.Listen;
import io.herald.health.NodeFailureDetector.Listener;
import io.herald.health.NodeFailureDetector.MembersChanged;
import io.herald.health.NodeFailureDetector.PlanChanged;
import io.herald.health.NodeFailureDetector.ReportsChanged;
import io.herald.health.NodeFailureDetector.SpreadChanged;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.heartbeat.Suspicion;
import io.herald.health.liveness.NodeStates;
import io.herald.health.liveness.OwnConnectivity.Lan;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.peers.PeerNetwork;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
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
 * The logic of the {@link NodeFailureDetector} actor, which also runs in the simulation. It passes
 * all evidence to {@link HealthTracker}, and publishes the view that {@link NodeStates} derives
 * from it. Only {@link #postObservation} may be called from another thread.
 */
public final class FailureDetectorCore {
  private static final Logger log = LoggerFactory.getLogger(NodeFailureDetector.class);

  private record Observed(Observation observation) implements Command {}

  /**
   * Reports that the heartbeats of {@code peer} have stopped and that none arrive from any other
   * speaker either, so this node may be cut off.
   */
  private record ContactLost(InetSocketAddress peer) implements Command {}

  private record PeerSnapshot(List<PeerView> peers) implements Command {}

  private enum Event implements Command {
    TICK,
    /** An additional tick, while a decision about a node is imminent. */
    SHORT_TICK,
    /**
     * Publishes the health of the other nodes. The actor sends this message to itself, so that it
     * first applies all probe results and heartbeat changes that are already in its mailbox.
     */
    PUBLISH
  }

  private final Inbox<Command> inbox;
  private final PeerNetwork peers;
  private final LanHostProbes lan;
  private final Consumer<NodeView> feed;
  private final HealthTracker tracker;
  private final PeerDirectory directory;

  private Listener listener = health -> {};
  private Plan plan = Plan.EMPTY;
  private List<SpreadAddress> spread = List.of();
  private Set<String> unreachable = Set.of();
  private boolean hasUnpublishedEvidence;
  private long handledAt;

  /** The IP addresses of the unwatched speakers whose slow heartbeats have stopped. */
  private final Set<String> expiredHosts = new HashSet<>();

  private Optional<LanCheck> lanCheck = Optional.empty();

  /**
   * Creates a core, and starts its timer.
   *
   * @param feed receives the view of the other nodes after the listener has
   */
  public FailureDetectorCore(
      Inbox<Command> inbox,
      NodeStates states,
      PeerNetwork peers,
      KubeletProbes kubelets,
      LanHostProbes lan,
      Consumer<NodeView> feed) {
    this.inbox = inbox;
    this.peers = peers;
    this.lan = lan;
    this.feed = feed;
    handledAt = inbox.nanoTime();
    tracker = new HealthTracker(states, kubelets, this::post, this::publish);
    directory = new PeerDirectory(peers.local());
    inbox.startPeriodicTimer(Event.TICK, HealthTracker.TICK, HealthTracker.TICK);
  }

  /** Handles one message. */
  public void handle(Command message) {
    detectPause();
    if (message instanceof Listen next) {
      onListen(next);
    } else if (message instanceof Evidence added) {
      onEvidence(added.evidence());
    } else if (message == Event.TICK) {
      onTick();
    } else if (message == Event.SHORT_TICK) {
      onShortTick();
    } else if (message == Event.PUBLISH) {
      publishPending();
    } else if (message instanceof ReportsChanged changed) {
      onReports(changed.reports());
    } else if (message instanceof PlanChanged changed) {
      onPlan(changed.plan(), spread);
    } else if (message instanceof SpreadChanged changed) {
      onPlan(plan, changed.table());
    } else if (message instanceof MembersChanged) {
      onMembers();
    } else if (message instanceof Observed observed) {
      onObservation(observed.observation());
    } else if (message instanceof PeerSnapshot snapshot) {
      snapshot.peers().forEach(this::onPeer);
    } else if (message instanceof ContactLost lost) {
      onContactLost(lost.peer());
    }
  }

  /** Records a pause of this process, which shows in a missing tick. */
  private void detectPause() {
    Duration idle = Duration.ofNanos(inbox.nanoTime() - handledAt);
    handledAt += idle.toNanos();
    if (idle.compareTo(HealthTracker.TICK.multipliedBy(2)) > 0) {
      tracker.add(new NodeEvidence.Paused(idle.minus(HealthTracker.TICK)));
    }
  }

  /** Sends evidence to this actor's mailbox. Any thread may call this method. */
  private void post(NodeEvidence evidence) {
    inbox.post(new Evidence(evidence));
  }

  /**
   * Passes an observation from the heartbeat thread to this actor's mailbox. If the last reachable
   * peer has gone silent, {@link ContactLost} is sent first, so that takeovers are already on hold
   * when that peer is recorded as down.
   */
  public void postObservation(Observation observation) {
    if (observation instanceof Observation.Suspected suspected
        && suspected.reason() == Suspicion.SILENT
        && !peers.hearsAnyPeer()) {
      inbox.post(new ContactLost(suspected.peer()));
    }
    inbox.post(new Observed(observation));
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
      inbox.post(Event.PUBLISH);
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
    if (tracker.isUrgent() && !inbox.isTimerActive(Event.SHORT_TICK)) {
      inbox.startSingleTimer(Event.SHORT_TICK, HealthTracker.SHORT_TICK);
    }
  }

  private void onListen(Listen next) {
    listener = next.listener();
    publish(tracker.current());
  }

  private void publish(NodeHealthView next) {
    listener.healthChanged(next);
    feed.accept(next.view());
  }

  private void onTick() {
    onShortTick();
    checkLan();
  }

  private void onReports(Map<String, SpeakerReport> reports) {
    Set<InetSocketAddress> changed = directory.updateReports(reports);
    record(new NodeEvidence.Reports(reports));
    peers.updateAddresses(directory.addressesByNode());
    updatePeers();
    updateUnreachable();
    // Fetch the heartbeat status of the speakers whose reports have changed. Their heartbeats may
    // have arrived earlier, and were ignored if no report gave a node name for their address.
    peers.withPeers(
        views ->
            inbox.post(
                new PeerSnapshot(
                    views.stream().filter(peer -> changed.contains(peer.peer())).toList())));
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
    if (directory.updateMembers(peers.membersByAge(), peers.joiningMembers())) {
      updatePeers();
    }
    updateUnreachable();
  }

  private void updatePeers() {
    PeerSet selected = directory.peers();
    peers.updatePeers(selected);
    Stream<String> watched =
        selected.watched().stream().flatMap(peer -> directory.nodeAt(peer).stream());
    record(new NodeEvidence.Watched(watched.collect(Collectors.toSet())));
  }

  /**
   * Records which nodes have stopped sending heartbeats while this speaker was not watching them,
   * or cannot be reached by Akka. Such a node counts as down unless its heartbeats say otherwise.
   * Only the nodes that announce, may take over or serve a Service address are considered.
   */
  private void updateUnreachable() {
    Set<String> lost = directory.lostCandidates(peers.lostMembers().or(expiredHosts::contains));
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
      peers.foreignClusterHeard(peer.getAddress().getHostAddress());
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
      peers.receive(peer, message, listener);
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
    if (node.isPresent() && !tracker.mayBeCutOff()) {
      log.info(
          "no heartbeats arrive from any speaker: takeovers wait until another host shows that this node is not cut off");
      NodeIdentity silent = directory.identityOf(node.get());
      lanCheck = Optional.of(new LanCheck(lan, peers, silent, inbox.nanoTime()));
      record(new NodeEvidence.ContactLost());
      checkLan();
    }
  }

  private void onEvidence(NodeEvidence evidence) {
    if (evidence instanceof NodeEvidence.LanChecked checked && checked.result() == Lan.HEARD) {
      // Only frames that arrive from now on count for the next check.
      lanCheck = lanCheck.map(last -> new LanCheck(lan, peers, last.silent(), inbox.nanoTime()));
    }
    record(evidence);
  }

  private void checkLan() {
    if (tracker.needsLanCheck()) {
      lanCheck.orElseThrow().run(result -> post(new NodeEvidence.LanChecked(result)));
    }
  }
}
