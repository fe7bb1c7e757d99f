package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.allocator.AllocatorCore;
import io.herald.allocator.AllocatorEnvironment;
import io.herald.allocator.AllocatorHealth;
import io.herald.allocator.AllocatorPorts;
import io.herald.allocator.AllocatorSettings;
import io.herald.allocator.NodeRulesCore;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.observation.SpeakerWatchCore;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.api.KubernetesApi;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.incremental.PassCheck;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.simulation.Bug;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.Membership;
import io.herald.speaker.simulation.Replica;
import io.herald.speaker.simulation.SimulatedInbox;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the real cores of the allocator and of its children, as {@code AllocatorActor} does. */
final class SimulatedAllocator implements AllocatorEnvironment {
  /** The replicated table from which the speakers build their node rules. */
  static final Replica.Key<List<NodeRulesAddress>> NODE_RULES = new Replica.Key<>("node-rules");

  private final Speaker speaker;
  private final World world;
  private final boolean founder;
  private final Consumer<Boolean> listing;
  private final AllocatorCore core;
  private final SpeakerWatchCore speakers;
  private final NodeRulesCore nodeRules;
  private final SimulatedInbox<AllocatorCommand> toCore;
  private final SimulatedInbox<SpeakerWatch.Command> toSpeakers;
  private final SimulatedInbox<NodeRulesCore.Command> toNodeRules;
  private final List<SimulatedInbox<?>> inboxes = new ArrayList<>();
  private @Nullable List<NodeRulesAddress> table;

  /** The newest plan that the core knows. It is null until the previous plan has been read. */
  private @Nullable Plan latest;

  private long cpuTime;
  private boolean stopped;

  SimulatedAllocator(
      Speaker speaker, KubernetesApi api, boolean founder, Consumer<Boolean> listing) {
    this.speaker = speaker;
    this.founder = founder;
    this.listing = listing;
    world = speaker.machine.world;
    toCore = inbox(message -> this.core().handle(message));
    toSpeakers = inbox(this::toSpeakerWatch);
    toNodeRules = inbox(this::toNodeRulesCore);
    AllocatorSettings settings = settings();
    AllocatorPorts ports =
        new AllocatorPorts(
            () -> api, status -> {}, new AllocatorHealth(), this::askProxy, this::expectedSpeakers);
    core = new AllocatorCore(toCore, this, settings, api, ports, speaker.view());
    speakers = new SpeakerWatchCore(toSpeakers, this::membership, this::onSpeakers);
    nodeRules =
        new NodeRulesCore(
            toNodeRules,
            this::cpuTime,
            newCheck(),
            settings,
            spread -> {},
            next -> {
              table = next;
              restoreTable();
            },
            report -> post(new AllocatorCore.NodeRulesPlanned(report)));
    core.start();
    onReports();
    toNodeRules.post(NodeRulesCore.Step.REPLICA_REFRESHED);
    speaker.later(allAnswer() ? 10 * MS : ReplicatedTable.TIMEOUT.toNanos(), this::readPlan);
  }

  private AllocatorCore core() {
    return core;
  }

  private void toSpeakerWatch(SpeakerWatch.Command message) {
    speakers.handle(message);
  }

  private void toNodeRulesCore(NodeRulesCore.Command message) {
    nodeRules.handle(message);
  }

  private <M> SimulatedInbox<M> inbox(Consumer<M> receiver) {
    SimulatedInbox<M> inbox = new SimulatedInbox<>(speaker, receiver);
    inboxes.add(inbox);
    return inbox;
  }

  private AllocatorSettings settings() {
    AllocatorSettings shipped = AllocatorWiring.allocatorSettings(world.settings);
    return new AllocatorSettings(
        speaker.machine.name,
        shipped.namespace(),
        shipped.loadBalancerClass(),
        shipped.ignoreExcludeLabel(),
        shipped.honourExcludeLabelStrictly(),
        shipped.followPods(),
        shipped.moveOnCordon(),
        shipped.quarantine(),
        shipped.spread());
  }

  void post(AllocatorCommand message) {
    toCore.post(message);
  }

  void stop() {
    stopped = true;
    inboxes.forEach(SimulatedInbox::close);
    core.stop();
  }

  // ---- the plan

  /**
   * Returns whether a read of the replicated data gets an answer from all members that seem alive.
   */
  private boolean allAnswer() {
    Set<String> lost = speaker.view().lostHosts();
    return speaker.membership.reachable().stream()
        .allMatch(peer -> lost.contains(peer.host()) || answers(peer));
  }

  private boolean answers(Machine peer) {
    return peer.awake() && world.connected(speaker.machine, peer);
  }

  private void readPlan() {
    if (stopped) {
      return;
    }
    Plan newest = speaker.plan();
    for (Machine peer : speaker.membership.reachable()) {
      if (answers(peer) && peer.speaker.plan().version().isAfter(newest.version())) {
        newest = peer.speaker.plan();
      }
    }
    latest = newest;
    post(new AllocatorCore.PlanReceived(newest));
  }

  void onPlan(Plan plan) {
    if (latest != null && plan.version().isAfter(latest.version())) {
      latest = plan;
      post(new AllocatorCore.PlanReceived(plan));
    }
  }

  @Override
  public void publishPlan(Plan plan) {
    if (!latest.version().isAfter(plan.version())) {
      for (Assignment next : plan.assignments().values()) {
        String owners = describe(next);
        if (!latest
            .assignment(next.address())
            .map(SimulatedAllocator::describe)
            .equals(Optional.of(owners))) {
          world.note(speaker.machine.name, "plans " + plan.version() + ": " + owners);
        }
      }
      latest = plan;
      speaker.later(MS, () -> speaker.adopt(plan));
    }
  }

  private static String describe(Assignment planned) {
    return planned.address()
        + " on "
        + planned.candidates().stream().map(Candidate::node).toList()
        + ", epoch "
        + planned.epoch();
  }

  // ---- the speakers

  void onReports() {
    toSpeakers.post(new SpeakerWatchCore.Reports(speaker.reports()));
  }

  void onMembers() {
    toSpeakers.post(SpeakerWatchCore.MembersChanged.CHANGED);
  }

  private SpeakerWatchCore.Membership membership() {
    Set<MemberId> members = new HashSet<>();
    Set<MemberId> unreachable = new HashSet<>();
    for (Membership.Member member : speaker.membership.byAge()) {
      members.add(member.id());
      if (!member.reachable()) {
        unreachable.add(member.id());
      }
    }
    return new SpeakerWatchCore.Membership(members, Set.of(), unreachable);
  }

  private void onSpeakers(SpeakerWatch.Speakers all) {
    boolean drops = world.bug == Bug.PLAN_DROPS_UNREACHABLE_OWNERS;
    post(
        new AllocatorCore.SpeakersChanged(
            drops
                ? new SpeakerWatch.Speakers(
                    all.reports(), Map.of(), Set.of(), all.links(), all.allReported())
                : all));
  }

  private Set<String> expectedSpeakers() {
    return world.kubernetes.registeredNodes().stream()
        .map(node -> node.name)
        .collect(Collectors.toSet());
  }

  private CompletionStage<Boolean> askProxy(String host, int port) {
    Machine target = world.machineAt(host);
    boolean answers =
        target.runsProcesses()
            && (target == speaker.machine || world.connected(speaker.machine, target));
    boolean serves = answers && world.kubernetes.node(target).proxy.hasReadyPod(port);
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    speaker.later(answers ? 2 * MS : 500 * MS, () -> result.complete(serves));
    return result;
  }

  // ---- the rest of the environment

  /** Writes the table of the node rules again if another allocator has overwritten it. */
  void restoreTable() {
    if (table != null) {
      speaker.replica.write(NODE_RULES, table);
    }
  }

  @Override
  public void planNodeRules(NodeRulesCore.Update update) {
    toNodeRules.post(update);
  }

  @Override
  public void publishConfigurationAndNodes(long term, NodeList nodes) {
    speaker.replica.write(Replica.NODE_LIST, nodes);
  }

  @Override
  public boolean isFounder() {
    return founder;
  }

  @Override
  public void listAsHolder(boolean holdsLease) {
    listing.accept(holdsLease);
  }

  /** Lets each pass take 10 ms, so that one in two or three periodic passes is checked. */
  @Override
  public long cpuTime() {
    cpuTime += 10 * MS;
    return cpuTime;
  }

  @Override
  public Random random() {
    return world.random;
  }

  @Override
  public PassCheck newCheck() {
    return new PassCheck(
        difference -> {
          throw new Violation(difference);
        });
  }

  @Override
  public ConfigurationMemory lastValidConfiguration() {
    return ConfigurationMemory.NONE;
  }

  // The model has no BGP, dynamic pools, deleted Nodes, or other hosts with pool addresses.

  @Override
  public void publishRoutes(RoutingActor.Decided routes) {}

  @Override
  public void pausePoolDemand() {}

  @Override
  public void publishPoolDemand(PoolDemand demand) {}

  @Override
  public void retainSpeakers(Set<String> nodes) {}

  @Override
  public void probe(
      Quarantine quarantine, Set<IpAddress> awaited, Map<String, SpeakerReport> reports) {}
}
