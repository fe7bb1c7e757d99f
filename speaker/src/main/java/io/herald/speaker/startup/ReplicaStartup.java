package io.herald.speaker.startup;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.actors.replication.RetriedRead;
import io.herald.actors.replication.TableReplica;
import io.herald.bgp.node.NodeBgp;
import io.herald.bgp.node.RoutingFollower;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.datapath.NodeRules;
import io.herald.health.NodeFailureDetector;
import io.herald.health.peers.SecretAgreement;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An actor that brings this speaker's copy of the replicated data up to date when the speaker
 * becomes a cluster member. It reads the plan from a majority of the members, and then starts the
 * actors that subscribe to the plan, the BGP routes and the data from which this node's nftables
 * rules are generated.
 */
public final class ReplicaStartup {
  /**
   * How long this speaker waits for the other members to acknowledge the plan that it writes after
   * joining. Members that have not acknowledged it by then receive it through gossip.
   */
  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(1);

  sealed interface Command {}

  private record Up() implements Command {}

  private record PlanRead(PlanVersion version) implements Command {}

  /**
   * The local components that receive replicated data (the plan, the BGP routes and the input of
   * the nftables rules), or that have to know when the first plan has arrived.
   */
  public record Receivers(
      String node,
      ClusterState state,
      StandbyReadiness readiness,
      TakeoverGate takeover,
      ActorRef<NodeFailureDetector.Command> health,
      Optional<NodeBgp> bgp,
      Optional<NodeRules> nodeRules) {

    void acceptPlan(Plan plan) {
      takeover.recordPlan(plan.version());
      state.updatePlan(plan);
    }
  }

  private final ActorContext<Command> context;
  private final EssentialChildren children;
  private final SpeakerKeys keys;
  private final Receivers receivers;

  private ReplicaStartup(ActorContext<Command> context, SpeakerKeys keys, Receivers receivers) {
    this.context = context;
    this.children = new EssentialChildren(context);
    this.keys = keys;
    this.receivers = receivers;
    Cluster.get(context.getSystem())
        .subscriptions()
        .tell(Subscribe.create(context.messageAdapter(SelfUp.class, up -> new Up()), SelfUp.class));
  }

  public static Behavior<Command> create(SpeakerKeys keys, Receivers receivers) {
    return Behaviors.setup(context -> new ReplicaStartup(context, keys, receivers).receive());
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Up.class, up -> onUp())
        .onMessage(PlanRead.class, this::onPlanRead)
        .onSignal(Terminated.class, EssentialChildren::escalate)
        .build();
  }

  private Behavior<Command> onUp() {
    if (keys.areUsed()) {
      receivers.readiness().markSecretKnown();
    } else {
      agreeOnSecret();
    }
    writeKnownPlan();
    ActorRef<Command> self = context.getSelf();
    ActorSystem<?> system = context.getSystem();
    context.spawn(
        RetriedRead.create(
            timeout -> readFirstPlan(system, timeout),
            plan -> self.tell(new PlanRead(plan.version()))),
        "first-plan");
    return Behaviors.same();
  }

  /**
   * Reads the plan from a majority of the members, and then fetches the reports of the speakers
   * that the plan names. Without those reports, this speaker could not monitor the heartbeats of
   * the owners for which it is a standby.
   */
  private static CompletionStage<Plan> readFirstPlan(ActorSystem<?> system, Duration timeout) {
    return PlanReplica.read(system, LiveMembers.of(system).readMajority(timeout))
        .thenCompose(
            plan -> ReplicatedReports.SPEAKERS.fetch(system, plan.nodes()).thenApply(done -> plan));
  }

  private void agreeOnSecret() {
    children.spawn(
        SecretAgreement.create(
            secret -> receivers.health().tell(new NodeFailureDetector.SecretChanged(secret))),
        "secret");
    context.spawn(
        RetriedRead.create(this::readSecret, secret -> receivers.readiness().markSecretKnown()),
        "first-secret");
  }

  private CompletionStage<LWWRegister<String>> readSecret(Duration timeout) {
    ActorSystem<?> system = context.getSystem();
    return ReplicatedTable.read(
            system, MeshSecret.KEY, LiveMembers.of(system).readMajority(timeout))
        .thenApply(Optional::orElseThrow);
  }

  /**
   * Subscribes to the plan, the BGP routes and the input of the nftables rules, after a majority of
   * the members has reported the current plan. An earlier subscription could deliver a stale plan
   * that the previous process left on disk. That would be unsafe, because a starting speaker checks
   * whether another node already answers for its addresses only for its first plan, and trusts
   * later plans.
   */
  private Behavior<Command> onPlanRead(PlanRead read) {
    receivers.readiness().requirePlan(read.version());
    children.spawn(PlanReplica.follow(receivers::acceptPlan), "plan");
    children.spawn(RoutingFollower.create(receivers.node(), receivers.bgp()), "routing");
    receivers.nodeRules().ifPresent(this::followRuleTables);
    return Behaviors.same();
  }

  private void followRuleTables(NodeRules rules) {
    children.spawn(
        TableReplica.SPREAD.followRefreshed(
            table -> {
              rules.connectionRules().updateTable(table.entries());
              receivers.health().tell(new NodeFailureDetector.SpreadChanged(table.entries()));
            }),
        "spread");
    children.spawn(
        TableReplica.NODE_RULES.followRefreshed(table -> rules.updateAnnounced(table.entries())),
        "served");
  }

  /**
   * Writes the plan that this process has kept from its previous actor system to the replicated
   * data, because the cluster that it has just joined may have an older one.
   */
  private void writeKnownPlan() {
    Plan known = receivers.state().plan();
    if (!known.version().equals(PlanVersion.NONE)) {
      ActorSystem<?> system = context.getSystem();
      PlanReplica.writeAll(system, known, LiveMembers.of(system).write(PLAN_TIMEOUT));
    }
  }
}
