package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.replication.ConfigurationReplica;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.SingleValue;
import io.herald.actors.replication.ValuePublisher;
import io.herald.allocator.AllocatorCore.NodeHealthChanged;
import io.herald.allocator.AllocatorCore.NodeRulesPlanned;
import io.herald.allocator.AllocatorCore.PlanReceived;
import io.herald.allocator.AllocatorCore.PlanSizeMeasured;
import io.herald.allocator.AllocatorCore.PoolsReported;
import io.herald.allocator.AllocatorCore.RoutingChanged;
import io.herald.allocator.AllocatorCore.SpeakersChanged;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.api.KubernetesApi;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.incremental.PassCheck;
import io.herald.runtime.threads.CpuThrottle;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The allocator: the one actor in the cluster that assigns addresses to Services and writes the
 * plan. <b>{@link AllocatorCore} has its logic.</b> This class connects that to the child actors,
 * the replicated data and the receptionist.
 *
 * <p><b>What makes it a singleton.</b> Every speaker runs an {@link Elector}. On the oldest live
 * speaker, the elector starts an {@link AllocatorSupervisor}, which contends for a Kubernetes Lease
 * and runs this actor. The election only keeps the number of contenders small; the Lease guarantees
 * that at most one of them assigns addresses. Akka's Cluster Singleton alone would not: it runs
 * twice if the two sides of a network partition remove each other, and both could then give out the
 * same address. It also moves only after a dead member has been removed from the cluster.
 *
 * <p><b>When its node dies,</b> the other electors see that the node's heartbeats have stopped, and
 * the next oldest speaker contends. That speaker starts a new actor as soon as the Lease has missed
 * a renewal, or at once if only the speaker has stopped, and acquires the Lease when it expires. No
 * state is handed over: the new actor reads the Services' statuses and the replicated plan, and
 * registers with the receptionist, where each speaker's {@link AllocatorRelay} finds it. Failover
 * of the addresses does not wait for any of this, because every speaker has a copy of the plan.
 *
 * <p><b>Without the Lease,</b> the actor still chooses owners, standbys and BGP routes, which needs
 * no write to the API server. So addresses follow their pods even while writes fail, and only new
 * Services wait. During a partition two actors may plan in this way; when they meet, one stops, and
 * the other continues from the newer plan.
 */
final class AllocatorActor implements AllocatorEnvironment {

  /** The receptionist's list of the speakers that can probe an address with ARP or NDP. */
  private record ProbersListed(Receptionist.Listing listing) implements AllocatorCommand {}

  /**
   * Creates the allocator actor.
   *
   * @param api a connection to the API server that holds the Lease, or contends for it
   */
  static Behavior<AllocatorCommand> create(
      AllocatorSettings settings, KubernetesApi api, AllocatorPorts ports) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var actor = new AllocatorActor(context, settings, api);
                  var inbox = new ActorInbox<>(context.getSelf(), timers);
                  NodeView view = NodeFeed.of(context.getSystem()).current();
                  return actor.start(
                      new AllocatorCore(inbox, actor, settings, api, ports, view), ports.health());
                }));
  }

  private final ActorContext<AllocatorCommand> context;
  private final ActorRef<AllocatorCommand> listing;
  private final ActorRef<SpeakerWatch.Command> speakerWatch;
  private final ActorRef<RoutingActor.Command> routing;
  private final ActorRef<NodeRulesCore.Command> nodeRules;
  private final ActorRef<ValuePublisher.Command<Plan>> planPublisher;
  private final ActorRef<ReplicaWriter.Command<PoolDemand>> poolDemand;
  private final ConfigurationReplica lastValidConfiguration;
  private final SingleValue.Writer<NodeList> nodeList;
  private final QuarantineProbes probes;

  private AllocatorActor(
      ActorContext<AllocatorCommand> context, AllocatorSettings settings, KubernetesApi api) {
    this.context = context;
    listing = spawn(AllocatorListing.create(context.getSelf()), "listing");
    ActorSystem<?> system = context.getSystem();
    ActorRef<AllocatorCommand> self = context.getSelf();

    nodeList = new SingleValue.Writer<>(system, SingleValue.NODE_LIST);
    poolDemand = spawn(PoolReplicas.demandWriter(), "pool-demand");
    var onSpeakers = context.messageAdapter(SpeakerWatch.Speakers.class, SpeakersChanged::new);
    speakerWatch = spawn(SpeakerWatch.create(onSpeakers), "speakers");
    var onRouting = context.messageAdapter(RoutingActor.State.class, RoutingChanged::new);
    routing = spawn(RoutingActor.create(api, onRouting), "routing");
    nodeRules =
        spawn(
            NodeRulesPublisher.create(
                api.lease()::term, settings, report -> self.tell(new NodeRulesPlanned(report))),
            "spreading");
    planPublisher =
        spawn(
            PlanReplica.publisher(
                plan -> self.tell(new PlanReceived(plan)),
                share -> self.tell(new PlanSizeMeasured(share))),
            "plan");
    spawn(PoolReplicas.REPORTS.follow(all -> self.tell(new PoolsReported(all))), "pool-reports");

    probes = new QuarantineProbes(Cluster.get(system).selfMember().address(), self);
    lastValidConfiguration = new ConfigurationReplica(system);
  }

  private Behavior<AllocatorCommand> start(AllocatorCore core, AllocatorHealth health) {
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodeHealthChanged::new));
    core.start();
    listing.tell(AllocatorListing.Change.ACTING);
    var onProbers = context.messageAdapter(Receptionist.Listing.class, ProbersListed::new);
    context
        .getSystem()
        .receptionist()
        .tell(Receptionist.subscribe(ProbeRequest.PROBERS, onProbers));
    return Behaviors.receive(AllocatorCommand.class)
        .onMessage(ProbersListed.class, this::onProbersListed)
        .onMessageEquals(AllocatorSupervisor.Heartbeat.REQUESTED, () -> run(health::heartbeat))
        .onAnyMessage(message -> run(() -> core.handle(message)))
        .onSignalEquals(PostStop.instance(), () -> run(core::stop))
        .build();
  }

  private static Behavior<AllocatorCommand> run(Runnable action) {
    action.run();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onProbersListed(ProbersListed listed) {
    probes.update(listed.listing().getServiceInstances(ProbeRequest.PROBERS));
    return Behaviors.same();
  }

  @Override
  public boolean isFounder() {
    return Cluster.get(context.getSystem()).selfMember().upNumber() == 1;
  }

  @Override
  public void listAsHolder(boolean holdsLease) {
    listing.tell(
        holdsLease ? AllocatorListing.Change.HAS_LEASE : AllocatorListing.Change.LACKS_LEASE);
  }

  @Override
  public void publishPlan(Plan plan) {
    planPublisher.tell(new ValuePublisher.Publish<>(plan));
  }

  @Override
  public void publishRoutes(RoutingActor.Decided routes) {
    routing.tell(routes);
  }

  @Override
  public void planNodeRules(NodeRulesCore.Update update) {
    nodeRules.tell(update);
  }

  @Override
  public void pausePoolDemand() {
    poolDemand.tell(new ReplicaWriter.Pause<>());
  }

  @Override
  public void publishPoolDemand(PoolDemand demand) {
    poolDemand.tell(
        new ReplicaWriter.Write<>(
            demand.equals(PoolDemand.NONE) ? Optional.empty() : Optional.of(demand)));
  }

  @Override
  public void publishConfigurationAndNodes(long term, NodeList nodes) {
    lastValidConfiguration.publish(term);
    nodeList.publish(term, nodes);
  }

  @Override
  public ConfigurationMemory lastValidConfiguration() {
    return lastValidConfiguration;
  }

  @Override
  public void retainSpeakers(Set<String> nodes) {
    speakerWatch.tell(new SpeakerWatch.Nodes(nodes));
  }

  @Override
  public void probe(
      Quarantine quarantine, Set<IpAddress> awaited, Map<String, SpeakerReport> speakers) {
    probes.send(quarantine, awaited, speakers);
  }

  @Override
  public long cpuTime() {
    return CpuThrottle.cpuTime();
  }

  @Override
  public Random random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public PassCheck newCheck() {
    return PassSchedule.loggingCheck();
  }

  /**
   * Spawns and watches a child actor. This actor has no handler for {@code Terminated}, so it fails
   * if the child stops, and {@link AllocatorSupervisor} starts over.
   */
  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> child = context.spawn(behavior, name);
    context.watch(child);
    return child;
  }
}
