package io.herald.speaker.simulation;

import io.herald.announcer.AnnouncementCore;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.ControllerCommand.ClaimsReceived;
import io.herald.announcer.ControllerCommand.HealthChanged;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.PauseRecovery;
import io.herald.health.HealthTracker;
import io.herald.health.NodeEvidence;
import io.herald.health.NodeHealthView;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.liveness.NodeStates;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One actor system. It connects the real {@link HealthTracker} and {@link AnnouncementCore} as the
 * guardian does, and replicates the plan and the reports by gossip.
 */
public final class Speaker implements KubeletProbes {

  private static final long TICK = AnnouncementCore.TICK.toNanos();
  private static final long STAND_IN_PROBE = 50 * World.MS;

  /** After this time without gossip, the cluster considers a speaker unreachable. */
  private static final long UNREACHABLE = 3000 * World.MS;

  /** A speaker's report: its process, the state of its interface, and when it was written. */
  record Report(long incarnation, boolean carrier, Optional<NodeRulesStatus> nodeRules, long at) {}

  public final Machine machine;
  final SimulatedActors actors;
  final Allocator allocator;
  final Map<String, Long> gossipAt = new HashMap<>();
  public boolean leaving;

  private final World world;
  private final HealthTracker health;
  private final Map<String, Report> known = new TreeMap<>();
  private final Map<IpAddress, Claim> lastHeard = new TreeMap<>();
  private Map<String, SpeakerReport> reports = Map.of();
  private Set<String> connected = Set.of();
  private Plan plan = Plan.EMPTY;
  private Plan firstPlan = Plan.EMPTY;
  private NodeView view = NodeView.EMPTY;
  private boolean shardStarted;

  Speaker(Machine machine) {
    this.machine = machine;
    world = machine.world;
    allocator = new Allocator(this);
    actors = new SimulatedActors(this, this::onShardStarted);
    health =
        new HealthTracker(
            new NodeStates(machine.name, world.standIns, () -> world.now),
            this,
            this::record,
            this::onHealth);
  }

  private void onHealth(NodeHealthView next) {
    view = next.view();
    tell(new HealthChanged(withBug(next)));
    world.publish(observer -> observer.viewChanged(this, view));
  }

  /** Returns what this speaker believes about the other nodes. */
  public NodeView view() {
    return view;
  }

  /** Publishes the report again, because {@link Machine#nodeRules} has changed. */
  public void refreshReport() {
    later(0, this::gossip);
  }

  /** Passes a message to the announcement controller. */
  public void toController(ControllerCommand command) {
    tell(command);
  }

  /** Continues with what an earlier actor system of this process knew. */
  void resume(Speaker earlier) {
    known.putAll(earlier.known);
    plan = earlier.plan;
    tell(new ControllerCommand.Resume(plan));
  }

  /** Continues with what an earlier process stored. Its plan counts once this one has joined. */
  void restore(Speaker earlier) {
    known.putAll(earlier.known);
    later(Machine.JOINS, () -> adopt(earlier.plan));
  }

  void start() {
    world.publish(observer -> observer.speakerStarted(this));
    record(new NodeEvidence.Watched(others().map(peer -> peer.name).collect(Collectors.toSet())));
    linksChanged();
    later(world.random.nextInt((int) TICK), this::tick);
    later(STAND_IN_PROBE, this::probeAbsentNodes);
  }

  /** Runs an action after {@code delay}, unless the process or its actor system is gone by then. */
  public void later(long delay, Runnable action) {
    machine.later(
        delay,
        () -> {
          if (machine.speaker == this) {
            action.run();
          }
        });
  }

  Stream<Machine> others() {
    return world.machines.stream().filter(peer -> peer != machine);
  }

  public Plan plan() {
    return plan;
  }

  /** Returns a copy of the reports that have reached this speaker, by node name. */
  public Map<String, SpeakerReport> reports() {
    return new TreeMap<>(reports);
  }

  /** Returns this node's claim on an address, while it answers for it. */
  Optional<Claim> own(IpAddress address) {
    return Optional.ofNullable(machine.wire.announced.get(address)).map(AnnouncedAddress::claim);
  }

  private void tell(ControllerCommand command) {
    actors.toController(command);
  }

  private void tick() {
    later(TICK, this::tick);
    allocator.tick();
    health.record(new NodeEvidence.Unreachable(machine.peers.unreachable()));
    health.tick();
    updateConnected();
    gossip();
    if (world.bug == Bug.CLAIMS_NEVER_EXPIRE) {
      tell(new ClaimsReceived(List.copyOf(lastHeard.values()), false));
    }
    tell(ControllerCommand.Signal.TICK);
    machine.wire.reportCompetitors(this::tell);
  }

  // ---- health

  void record(NodeEvidence evidence) {
    later(0, () -> health.record(evidence));
  }

  /** Forwards the heartbeat service's observation of a peer, once a report identifies that peer. */
  void heartbeatChanged(Machine peer) {
    if (known.containsKey(peer.name)) {
      machine.peers.tell(health, peer.name);
    }
  }

  private void probeAbsentNodes() {
    later(STAND_IN_PROBE, this::probeAbsentNodes);
    machine.wire.probeAbsentNodes(this::record);
  }

  @Override
  public CompletionStage<Boolean> listens(SpeakerReport node) {
    Machine peer = world.machine(node.node());
    return CompletableFuture.completedStage(
        world.bug != Bug.KUBELETS_ARE_NOT_ASKED
            && world.connected(machine, peer)
            && peer.forwards());
  }

  /** The kubelet check has tests of its own, and always passes here. */
  @Override
  public CompletionStage<KubeletResult> probe(SpeakerReport node) {
    return CompletableFuture.completedStage(KubeletResult.ANSWERS);
  }

  private NodeHealthView withBug(NodeHealthView right) {
    NodeView view = right.view();
    Map<String, NodeView.Entry> entries = new HashMap<>(view.nodes());
    for (String node : view.down()) {
      boolean standsIn =
          world.bug == Bug.STANDS_IN_AFTER_A_BOOT && world.share(machine, world.machine(node));
      if (standsIn || world.bug == Bug.DEAD_NODE_COUNTS_AS_UP) {
        NodeStatus wrong = standsIn ? NodeStatus.SPEAKER_DOWN : NodeStatus.UP;
        entries.put(
            node,
            new NodeView.Entry(
                wrong, view.entry(node).since(), HeartbeatStatus.SILENT, false, false, ""));
      }
    }
    return new NodeHealthView(
        new NodeView(entries, view.watched(), view.failures()), right.states());
  }

  // ---- replication

  void linksChanged() {
    tell(new ControllerCommand.LinksChanged(machine.links(machine.carrier)));
    gossip();
  }

  private void gossip() {
    known.put(
        machine.name,
        new Report(machine.incarnation, machine.carrier, machine.nodeRules.get(), world.now));
    updateReports();
    Map<String, Report> sent = Map.copyOf(known);
    Plan newest = plan;
    others()
        .forEach(
            peer ->
                world.tell(machine, peer, receiver -> receiver.onGossip(machine, sent, newest)));
  }

  private void onGossip(Machine from, Map<String, Report> theirs, Plan theirPlan) {
    gossipAt.put(from.name, world.now);
    theirs.forEach((node, report) -> known.merge(node, report, (a, b) -> a.at() >= b.at() ? a : b));
    updateReports();
    updateConnected();
    adopt(theirPlan);
  }

  private void updateReports() {
    Map<String, SpeakerReport> next = new TreeMap<>();
    known.forEach((node, report) -> next.put(node, world.machine(node).report(report)));
    if (!next.equals(reports)) {
      reports = next;
      health.record(new NodeEvidence.Reports(next));
      tell(new ControllerCommand.ReportsChanged(next));
      world.publish(observer -> observer.reportsChanged(this, next));
      others().forEach(this::heartbeatChanged);
    }
  }

  private void updateConnected() {
    Set<String> next =
        others()
            .filter(
                peer -> world.now - gossipAt.getOrDefault(peer.name, -UNREACHABLE) < UNREACHABLE)
            .map(Machine::hostPort)
            .collect(Collectors.toSet());
    if (!next.equals(connected)) {
      connected = next;
      tell(new ControllerCommand.Connected(next));
    }
  }

  public void adopt(Plan next) {
    if (firstPlan.version().equals(PlanVersion.NONE) && !next.version().equals(PlanVersion.NONE)) {
      firstPlan = next;
      openTakeoverGate();
    }
    if (next.version().isAfter(plan.version())) {
      if (world.bug == Bug.NEW_TERM_REVIVES_FIRST_PLAN
          && next.version().term() > plan.version().term()) {
        firstPlan.assignments().values().stream()
            .filter(planned -> planned.isOwnedBy(machine.name))
            .forEach(
                old ->
                    machine.wire.announce(
                        new AnnouncedAddress(
                            new Claim(old.address(), machine.name, old.epoch(), false),
                            old,
                            world.now)));
      }
      plan = next;
      tell(new ControllerCommand.PlanChanged(next));
      world.publish(observer -> observer.planChanged(this, next));
    }
  }

  private void onShardStarted() {
    shardStarted = true;
    openTakeoverGate();
  }

  private void openTakeoverGate() {
    if (shardStarted && !firstPlan.version().equals(PlanVersion.NONE)) {
      machine.peers.leaving(leaving);
    }
  }

  // ---- claims

  void hear(List<Claim> claims, boolean viaHeartbeat) {
    claims.forEach(claim -> lastHeard.put(claim.address(), claim));
    tell(new ClaimsReceived(claims, viaHeartbeat));
  }

  /** Checks the epochs if this node is about to give up an address to another node's claim. */
  void checkWithdrawal(IpAddress address) {
    actors
        .yieldingTo(address)
        .ifPresent(
            other ->
                actors.ownClaim(address).ifPresent(mine -> world.epochs.givesWay(mine, other)));
  }

  // ---- pauses and shutdowns

  /** Does what the packet I/O's stall guard does after a long pause. */
  void silence() {
    if (world.bug != Bug.ANSWERS_AFTER_A_PAUSE) {
      PauseRecovery.run(machine.wire)
          .thenAccept(
              withdrawn ->
                  tell(new ControllerCommand.WithdrawnAfterPause(new TreeSet<>(withdrawn))));
    }
  }

  /** Hands the addresses over, because the node is shutting down. */
  public void leave() {
    leaving = true;
    machine.peers.leaving(true);
    tell(new ControllerCommand.Drain(new Mailbox<>(machine.host(), done -> {})));
  }

  /** Replaces the pod, while the node stays up. */
  public void stepAside() {
    machine.peers.leaving(true);
    if (world.bug == Bug.STOPS_WITHOUT_A_STAND_IN) {
      replaceProcess();
    } else {
      tell(
          new ControllerCommand.PodTerminating(
              world.now,
              machine.peers::leaving,
              new Mailbox<>(machine.host(), done -> replaceProcess())));
    }
  }

  private void replaceProcess() {
    world.note(machine.name, "stops, and others answer in its name");
    machine.kill();
    world.after(1_000 * World.MS, machine::start);
  }
}
