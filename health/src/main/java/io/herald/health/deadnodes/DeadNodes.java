package io.herald.health.deadnodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.SingleValue;
import io.herald.health.NodeEvidence;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.probe.KubeletClient;
import io.herald.health.probe.TcpProbe;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.nodes.NodeView;
import io.herald.runtime.threads.Threads;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The actor that takes part in the speakers' votes on whether a silent node is dead, and marks a
 * dead node's pods not ready. Each speaker runs one. The logic is in {@link DeadNodesCore}, which
 * this class connects to Akka and the network.
 */
public final class DeadNodes {
  private static final int THREADS = 8;

  /**
   * The inputs and outputs that connect the {@link DeadNodes} actor to the rest of its speaker.
   *
   * @param self the name of this speaker's node
   * @param onDeclaredDead receives the names of the nodes that any speaker has declared dead, at
   *     the start and after each change. It must not block
   * @param health receives the list of the cluster's Nodes, and the probe results of the nodes
   *     without a speaker
   */
  public record Setup(
      String self,
      Verdicts.Role role,
      ClusterState cluster,
      WithdrawnPods withdrawnPods,
      Consumer<Set<String>> onDeclaredDead,
      NodeEvidence.Receiver health) {}

  private record SpeakersListed(Receptionist.Listing listing) implements DeadNodeCommand {}

  private DeadNodes() {}

  /**
   * Creates the actor with probes that use the real network.
   *
   * @param local this node's address, with the port on which the speakers communicate
   * @param kubernetes marks the pods of dead nodes through the API server; empty if that is turned
   *     off
   */
  public static Behavior<DeadNodeCommand> create(
      Setup setup, InetSocketAddress local, LanHostProbes lan, Optional<PodWithdrawal> kubernetes) {
    var prober =
        new KernelProber(
            local,
            new RealKernel(
                (ports, timeout) -> TcpProbe.connect(local.getAddress(), ports, timeout),
                Threads.pool("herald-dead-nodes", THREADS, Integer.MAX_VALUE)),
            lan,
            new KubeletClient(local.getAddress())::probe,
            () -> setup.cluster().speakers().values());
    Behavior<DeadNodeCommand> behavior =
        create(setup, prober, SpeakerlessProbeRound.toPort(local.getPort()), kubernetes);
    return Behaviors.setup(
        context -> {
          ActorRef<DeadNodeCommand> self = context.getSelf();
          context.watch(
              context.spawn(
                  SingleValue.NODE_LIST.follow(
                      list -> self.tell(new DeadNodesCore.NodesListed(list))),
                  "node-list"));
          return behavior;
        });
  }

  static Behavior<DeadNodeCommand> create(
      Setup setup,
      KernelProber prober,
      SpeakerlessProbeRound probeRound,
      Optional<PodWithdrawal> kubernetes) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var peers = new DeadNodePeers(context.getSelf());
                  var inbox = new ActorInbox<>(context.getSelf(), timers);
                  var core = new DeadNodesCore(inbox, setup, peers, prober, probeRound, kubernetes);
                  NodeFeed.of(context.getSystem())
                      .subscribe(
                          context.messageAdapter(NodeView.class, DeadNodesCore.ViewPublished::new));
                  peers.join(
                      context,
                      context.messageAdapter(Receptionist.Listing.class, SpeakersListed::new));
                  return receive(core, peers);
                }));
  }

  private static Behavior<DeadNodeCommand> receive(DeadNodesCore core, DeadNodePeers peers) {
    return Behaviors.receive(DeadNodeCommand.class)
        .onMessage(SpeakersListed.class, listed -> run(() -> peers.update(listed.listing())))
        .onAnyMessage(message -> run(() -> core.handle(message)))
        .onSignal(PostStop.class, stop -> run(core::close))
        .build();
  }

  private static Behavior<DeadNodeCommand> run(Runnable action) {
    action.run();
    return Behaviors.same();
  }
}
