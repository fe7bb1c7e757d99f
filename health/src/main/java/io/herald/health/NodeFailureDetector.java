package io.herald.health;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.Members;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import io.herald.health.heartbeat.Observation;
import io.herald.health.liveness.NodeStates;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.peers.ClusterPeers;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.health.peers.MemberHosts;
import io.herald.health.peers.PeerMessages;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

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
 * <p>{@link FailureDetectorCore} connects these sources. This class connects that core to Akka, and
 * gives the heartbeat service its keys.
 */
public final class NodeFailureDetector {

  /** A message to the {@link NodeFailureDetector} actor. */
  public interface Command {}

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

  /** Tells this actor to read the members of the Akka cluster again. */
  public record MembersChanged() implements Command {}

  private final Setup setup;
  private final NodeFeed feed;
  private final FailureDetectorCore core;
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
              timers -> new NodeFailureDetector(context, timers, states, setup).receive());
        });
  }

  private NodeFailureDetector(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeStates states,
      Setup setup) {
    this.setup = setup;
    feed = NodeFeed.of(context.getSystem());
    var members = new MemberHosts(Cluster.get(context.getSystem()));
    var peers =
        new ClusterPeers(setup.heartbeat(), setup.messages(), members, setup.onForeignHost());
    var inbox = new ActorInbox<>(context.getSelf(), timers);
    core =
        new FailureDetectorCore(inbox, states, peers, setup.kubelets(), setup.lan(), this::publish);
    setup.heartbeat().listen(core::postObservation);
    Members.poll(context, timers, new MembersChanged());
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(SecretChanged.class, changed -> run(() -> onSecret(changed.secret())))
        .onMessage(KeysChanged.class, changed -> run(this::updateKeys))
        .onAnyMessage(message -> run(() -> core.handle(message)))
        .build();
  }

  private static Behavior<Command> run(Runnable action) {
    action.run();
    return Behaviors.same();
  }

  private void publish(NodeView view) {
    if (!view.equals(feed.current())) {
      feed.publish(view);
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
      current.ifPresent(setup.heartbeat().service()::updateKeys);
    }
  }
}
