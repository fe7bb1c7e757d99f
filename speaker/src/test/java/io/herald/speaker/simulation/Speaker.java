package io.herald.speaker.simulation;

import io.herald.announcer.AnnouncementCore;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.ControllerCommand.ClaimsReceived;
import io.herald.announcer.ControllerCommand.HealthChanged;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.PauseRecovery;
import io.herald.health.NodeHealthView;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.simulation.kubernetes.SimulatedElector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One actor system. It connects the real cores as the guardian does, and replicates the plan by
 * gossip.
 */
public final class Speaker {

  private static final long TICK = AnnouncementCore.TICK.toNanos();

  public final Machine machine;
  public final MemberId memberId;
  public final Replica replica;
  public final Membership membership;
  public boolean leaving;
  final SimulatedActors actors;
  final SimulatedHealth health;
  public final SimulatedElector elector;

  private final World world;
  private final List<Remoting> connections;
  private final Map<IpAddress, Claim> lastHeard = new TreeMap<>();
  private Set<String> connected = Set.of();
  private Plan firstPlan = Plan.EMPTY;
  private boolean shardStarted;

  Speaker(Machine machine) {
    this.machine = machine;
    world = machine.world;
    memberId = new MemberId(machine.hostPort() + "#" + world.random.nextLong(1, Long.MAX_VALUE));
    connections = world.machines.stream().map(to -> new Remoting(this, to)).toList();
    replica = new Replica(this);
    membership = new Membership(this);
    elector = new SimulatedElector(this);
    actors = new SimulatedActors(this, this::onShardStarted);
    health = new SimulatedHealth(this);
  }

  /** Continues with what an earlier process stored. Its plan counts once this one has joined. */
  void restore(Speaker earlier, Plan stored) {
    replica.merge(earlier.replica.registers());
    later(Machine.JOINS, () -> adopt(stored));
  }

  void start() {
    world.publish(observer -> observer.speakerStarted(this));
    health.start();
    tell(new ControllerCommand.Resume(plan()));
    machine.cluster.listen(this::onPlan, this::onReports);
    world.machines.forEach(peer -> replica.follow(Replica.reportOf(peer), any -> updateReports()));
    membership.onChange(this::updateConnected);
    elector.start();
    linksChanged();
    later(Machine.JOINS, membership::join);
    later(world.random.nextInt((int) TICK), this::tick);
  }

  /** Returns what this speaker believes about the other nodes. */
  public NodeView view() {
    return machine.cluster.nodes();
  }

  /** Publishes the report again, because {@link Machine#nodeRules} has changed. */
  public void refreshReport() {
    health.toReport.post(OwnReport.Event.REFRESH);
  }

  /** Passes a message to the announcement controller. */
  public void toController(ControllerCommand command) {
    tell(command);
  }

  /** Sends a message through the cluster. */
  void send(Machine to, Consumer<Speaker> message) {
    connections.get(to.index).send(message);
  }

  /** Runs an action after {@code delay}, unless the process or its actor system is gone by then. */
  public void later(long delay, Runnable action) {
    world.after(delay, () -> whenAwake(action));
  }

  private void whenAwake(Runnable action) {
    if (machine.running && machine.speaker == this) {
      if (machine.isStalled()) {
        machine.whenAwake(() -> whenAwake(action));
      } else {
        action.run();
      }
    }
  }

  Stream<Machine> others() {
    return world.machines.stream().filter(peer -> peer != machine);
  }

  public Plan plan() {
    return machine.cluster.plan();
  }

  /** Returns a copy of the reports that have reached this speaker, by node name. */
  public Map<String, SpeakerReport> reports() {
    return new TreeMap<>(machine.cluster.speakers());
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

    membership.update();
    gossip();
    if (world.bug == Bug.CLAIMS_NEVER_EXPIRE) {
      tell(new ClaimsReceived(List.copyOf(lastHeard.values()), false));
    }
    tell(ControllerCommand.Signal.TICK);
    machine.wire.reportCompetitors(this::tell);
  }

  // ---- health

  void onHealth(NodeHealthView next) {
    noteChanges(view(), next.view());
    tell(new HealthChanged(withBug(next)));
    machine.cluster.updateNodes(next.view());
    world.publish(observer -> observer.viewChanged(this, next.view()));
  }

  private void noteChanges(NodeView before, NodeView after) {
    for (Machine peer : world.machines) {
      NodeStatus status = after.entry(peer.name).status();
      if (status != before.entry(peer.name).status()) {
        world.note(machine.name, "sees " + peer + " as " + status);
      }
      NodeFailure failure = after.failures().get(peer.name);
      if (failure != null && !before.failures().containsKey(peer.name)) {
        world.note(machine.name, "sees that " + peer + " fails a check: " + failure.describe());
      }
    }
  }

  private NodeHealthView withBug(NodeHealthView right) {
    if (world.bug != Bug.STANDS_IN_AFTER_A_BOOT && world.bug != Bug.DEAD_NODE_COUNTS_AS_UP) {
      return right;
    }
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
    boolean reported = machine.carrier || world.bug == Bug.CARRIER_IS_NOT_REPORTED;
    health.toReport.post(new OwnReport.LinksChanged(machine.links(reported)));
  }

  void gossip() {
    var registers = replica.registers();
    Plan newest = plan();
    for (Machine peer : world.machines) {
      if (peer != machine) {
        send(
            peer,
            receiver -> {
              receiver.membership.heard(machine, memberId);
              receiver.replica.onGossip(machine, registers);
              receiver.accept(newest);
            });
      }
    }
  }

  private void updateReports() {
    Map<String, SpeakerReport> next = new TreeMap<>();
    world.machines.forEach(
        peer -> replica.read(Replica.reportOf(peer)).ifPresent(it -> next.put(peer.name, it)));
    if (!next.equals(machine.cluster.speakers())) {
      machine.cluster.updateSpeakers(next);
    }
  }

  private void onReports(Map<String, SpeakerReport> reports) {
    tell(new ControllerCommand.ReportsChanged(reports));
    health.onReports(reports);
    world.publish(observer -> observer.reportsChanged(this, reports));
  }

  private void onPlan(Plan plan) {
    world.epochs.planChanged(this, plan);
    tell(new ControllerCommand.PlanChanged(plan));
    health.onPlan(plan);
    world.publish(observer -> observer.planChanged(this, plan));
  }

  private void updateConnected() {
    Set<String> next = new TreeSet<>();
    membership.reachable().forEach(peer -> next.add(peer.hostPort()));
    if (!next.equals(connected)) {
      connected = next;
      tell(new ControllerCommand.Connected(next));
    }
  }

  /** Writes a plan to the replicated data. */
  public void adopt(Plan next) {
    accept(next);
    gossip();
  }

  private void accept(Plan next) {
    Plan plan = plan();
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
      machine.cluster.updatePlan(next);
    }
  }

  private void onShardStarted() {
    shardStarted = true;
    health.toReport.post(OwnReport.Event.SHARD_STARTED);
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
    tell(
        new ControllerCommand.Drain(
            new Mailbox<>(
                machine.host(), done -> health.toReport.post(OwnReport.Event.HANDED_OVER))));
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
    elector.stop();
    membership.leave();
    machine.kill();
    machine.startSpeaker(1_000 * World.MS, () -> true);
  }
}
