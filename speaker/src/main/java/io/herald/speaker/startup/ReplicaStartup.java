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
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanParts;
import io.herald.actors.replication.PlanReader;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.actors.replication.TableReplica;
import io.herald.bgp.node.NodeBgp;
import io.herald.bgp.node.RoutingFollower;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.datapath.features.NodeRules;
import io.herald.health.HealthMonitor;
import io.herald.health.peers.SecretAgreement;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.state.ClusterState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Catches up with the replicated data when this speaker becomes a member, and then starts the
 * actors that follow it.
 */
public final class ReplicaStartup {
  /** Members that have not acknowledged a plan by then receive it through gossip. */
  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(1);

  sealed interface Command {}

  private record Up() implements Command {}

  private record PlanRead(PlanVersion version) implements Command {}

  /** The components that receive the data, or wait for it. */
  public record Receivers(
      String node,
      ClusterState state,
      StandbyReadiness readiness,
      TakeoverGate takeover,
      ActorRef<HealthMonitor.Command> health,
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
      receivers.readiness().secretIsKnown();
    } else {
      agreeOnSecret();
    }
    writeKnownPlan();
    ActorRef<Command> self = context.getSelf();
    ActorSystem<?> system = context.getSystem();
    context.spawn(
        MajorityRead.create(
            timeout -> readFirstPlan(system, timeout),
            plan -> self.tell(new PlanRead(plan.version()))),
        "first-plan");
    return Behaviors.same();
  }

  /** Reads the plan and the reports of its nodes, which are needed to monitor them. */
  private static CompletionStage<Plan> readFirstPlan(ActorSystem<?> system, Duration timeout) {
    return new PlanReader(system)
        .readMajority(timeout)
        .thenCompose(
            plan -> ReplicatedReports.SPEAKERS.fetch(system, plan.nodes()).thenApply(done -> plan));
  }

  private void agreeOnSecret() {
    children.spawn(
        SecretAgreement.create(
            secret -> receivers.health().tell(new HealthMonitor.SecretChanged(secret))),
        "secret");
    context.spawn(
        MajorityRead.create(this::readSecret, secret -> receivers.readiness().secretIsKnown()),
        "first-secret");
  }

  private CompletionStage<LWWRegister<String>> readSecret(Duration timeout) {
    ActorSystem<?> system = context.getSystem();
    return ReplicatedTable.read(
            system, MeshSecret.KEY, LiveMembers.of(system).readMajority(timeout))
        .thenApply(Optional::orElseThrow);
  }

  /**
   * Starts following the plan only after the majority read, because the replica may hold a stale
   * plan from the previous process. A starting node probes the LAN only for its first plan and
   * trusts later ones, so the first must be the newest.
   */
  private Behavior<Command> onPlanRead(PlanRead read) {
    receivers.readiness().planIs(read.version());
    children.spawn(PlanParts.follow(receivers::acceptPlan), "plan");
    children.spawn(RoutingFollower.create(receivers.node(), receivers.bgp()), "routing");
    receivers.nodeRules().ifPresent(this::followRuleTables);
    return Behaviors.same();
  }

  private void followRuleTables(NodeRules rules) {
    children.spawn(
        TableReplica.SPREAD.followRefreshed(
            table -> {
              rules.spreading().table(table.entries());
              receivers.health().tell(new HealthMonitor.SpreadChanged(table.entries()));
            }),
        "spread");
    children.spawn(
        TableReplica.SERVED.followRefreshed(table -> rules.served().updateTable(table.entries())),
        "served");
  }

  /** Writes the last known plan, because a newly joined cluster may have an older one. */
  private void writeKnownPlan() {
    Plan known = receivers.state().plan();
    if (!known.version().equals(PlanVersion.NONE)) {
      ActorSystem<?> system = context.getSystem();
      PlanParts.writeAll(system, known, LiveMembers.of(system).write(PLAN_TIMEOUT));
    }
  }
}
