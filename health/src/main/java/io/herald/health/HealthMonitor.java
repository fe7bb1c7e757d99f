package io.herald.health;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.Members;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.heartbeat.MeshKeys;
import io.herald.health.heartbeat.Observation;
import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.heartbeat.Suspicion;
import io.herald.health.heartbeat.WatchPlan;
import io.herald.health.liveness.NodeStates;
import io.herald.health.neighbor.LanProbes;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.peers.ClaimSender;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.health.peers.MemberHosts;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor, one per speaker, that knows the health of the other nodes and is the only writer of
 * the {@link NodeView}. It tells the hello which speakers to watch, and passes its observations and
 * all other evidence to the {@link HealthTracker}.
 */
public final class HealthMonitor {

  private static final Logger log = LoggerFactory.getLogger(HealthMonitor.class);

  public sealed interface Command {}

  /**
   * The parts that outlive the actor.
   *
   * @param onForeignHost receives the hosts of speakers that belong to another cluster
   */
  public record Setup(
      HeartbeatPort heartbeat,
      ClaimSender claimSender,
      HeartbeatKeys keys,
      KubeletProbes kubelets,
      LanProbes lan,
      Consumer<String> onForeignHost) {}

  /**
   * Sets who receives this view and each new one, and the claims that arrive with the hello.
   * Neither may block.
   */
  public record Listen(Consumer<NodeHealthView> onView, Consumer<List<Claim>> onClaims)
      implements Command {}

  /** Evidence from another part of this speaker. */
  public record Evidence(NodeEvidence evidence) implements Command {}

  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  public record PlanChanged(Plan plan) implements Command {}

  /** The members have agreed on a secret, which is used if the speakers have no keys. */
  public record SecretChanged(MeshKey secret) implements Command {}

  private record Observed(Observation observation) implements Command {}

  /** This peer is about to be suspected, and no other is heard either. */
  private record ContactLost(InetSocketAddress peer) implements Command {}

  private record Listed(List<PeerView> peers) implements Command {}

  private enum Event implements Command {
    MEMBERS,
    TICK
  }

  /** The speakers' keys may have changed. */
  public record KeysChanged() implements Command {}

  /** The spread addresses have changed. */
  public record SpreadChanged(List<SpreadAddress> table) implements Command {}

  private final HeartbeatPort heartbeat;
  private final HealthTracker tracker;
  private final LanProbes lan;
  private Optional<LanCheck> lanCheck = Optional.empty();
  private final NodeFeed feed;
  private Listen listener = new Listen(view -> {}, claims -> {});
  private final ClaimSender claimSender;
  private final Consumer<String> onForeignHost;
  private final MemberHosts membership;
  private Set<String> unreachable = Set.of();
  private final WatchPlan watchPlan = WatchPlan.DEFAULTS;
  private Map<String, SpeakerReport> reports = Map.of();
  private Plan plan = Plan.EMPTY;
  private List<SpreadAddress> spread = List.of();
  private Set<List<String>> candidateLists = Set.of();
  private Map<InetSocketAddress, String> nodes = Map.of();
  private final HeartbeatKeys keys;
  private Optional<MeshKeys> signingKeys = Optional.empty();

  /** The members by age. The allocator usually runs on the first, and the next one watches it. */
  private List<InetSocketAddress> seniority = List.of();

  private HealthMonitor(ActorContext<Command> context, NodeStates states, Setup setup) {
    heartbeat = setup.heartbeat();
    keys = setup.keys();
    lan = setup.lan();
    claimSender = setup.claimSender();
    onForeignHost = setup.onForeignHost();
    ActorRef<Command> self = context.getSelf();
    feed = NodeFeed.of(context.getSystem());
    tracker =
        new HealthTracker(
            states, setup.kubelets(), result -> self.tell(new Evidence(result)), this::publish);
    membership = new MemberHosts(Cluster.get(context.getSystem()));
    heartbeat.listen(
        observation -> {
          if (observation instanceof Observation.Suspected suspected
              && suspected.reason() == Suspicion.SILENT
              && !heartbeat.service().hearsAnyPeer()) {
            self.tell(new ContactLost(suspected.peer()));
          }
          self.tell(new Observed(observation));
        });
  }

  /**
   * Creates the actor.
   *
   * @param canStandIn if false, a node whose speaker is down counts as down
   */
  public static Behavior<Command> create(
      String node, boolean canStandIn, Duration takeoverDelay, Setup setup) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new HealthMonitor(
                            context,
                            new NodeStates(node, canStandIn, takeoverDelay, System::nanoTime),
                            setup)
                        .receive(context, timers)));
  }

  private Behavior<Command> receive(ActorContext<Command> context, TimerScheduler<Command> timers) {
    Members.poll(context, timers, Event.MEMBERS);
    timers.startTimerWithFixedDelay(Event.TICK, HealthTracker.TICK);
    return Behaviors.receive(Command.class)
        .onMessage(Listen.class, next -> run(() -> listen(next)))
        .onMessage(Evidence.class, added -> run(() -> tracker.record(added.evidence())))
        .onMessageEquals(Event.TICK, () -> run(() -> onTick(context.getSelf())))
        .onMessage(ContactLost.class, lost -> run(() -> onContactLost(lost, context.getSelf())))
        .onMessage(ReportsChanged.class, changed -> run(() -> onReports(context, changed)))
        .onMessage(PlanChanged.class, changed -> run(() -> onPlan(changed.plan(), spread)))
        .onMessage(SpreadChanged.class, changed -> run(() -> onPlan(plan, changed.table())))
        .onMessage(SecretChanged.class, changed -> run(() -> onSecret(changed)))
        .onMessage(KeysChanged.class, changed -> run(this::onKeys))
        .onMessage(Observed.class, observed -> run(() -> onObserved(observed)))
        .onMessage(Listed.class, listed -> run(() -> onListed(listed)))
        .onMessageEquals(Event.MEMBERS, () -> run(this::readMembers))
        .build();
  }

  private static Behavior<Command> run(Runnable action) {
    action.run();
    return Behaviors.same();
  }

  private void onTick(ActorRef<Command> self) {
    tracker.tick();
    checkLan(self);
  }

  private void onContactLost(ContactLost lost, ActorRef<Command> self) {
    String node = nodes.get(lost.peer());
    if (node != null && !tracker.needsLanCheck()) {
      log.info(
          "no speaker is heard: takeovers wait until another host shows that this node is not cut off");
      NodeIdentity silent = NodeIdentity.of(reports.get(node), reports.values());
      lanCheck = Optional.of(new LanCheck(lan, heartbeat, silent, System.nanoTime()));
      tracker.record(new NodeEvidence.ContactLost());
      checkLan(self);
    }
  }

  private void checkLan(ActorRef<Command> self) {
    if (tracker.needsLanCheck()) {
      lanCheck
          .orElseThrow()
          .run(result -> self.tell(new Evidence(new NodeEvidence.LanChecked(result))));
    }
  }

  private void listen(Listen next) {
    listener = next;
    publish(tracker.current());
  }

  private void publish(NodeHealthView next) {
    listener.onView().accept(next);
    if (!next.view().equals(feed.current())) {
      feed.publish(next.view());
    }
  }

  private void onReports(ActorContext<Command> context, ReportsChanged changed) {
    Set<InetSocketAddress> news =
        changed.reports().values().stream()
            .filter(report -> !report.equals(reports.get(report.node())))
            .map(this::addressOf)
            .collect(Collectors.toSet());
    reports = changed.reports();
    tracker.record(new NodeEvidence.Reports(reports));
    Map<InetSocketAddress, String> next = new HashMap<>();
    reports.values().forEach(report -> next.put(addressOf(report), report.node()));
    nodes = next;

    Map<String, InetSocketAddress> byNode = new HashMap<>();
    next.forEach((address, node) -> byNode.put(node, address));
    claimSender.updateAddresses(byNode);
    watch();
    tellUnreachable();
    // The hello may have heard these speakers before their reports said who they are.
    heartbeat
        .service()
        .show(
            peers ->
                context
                    .getSelf()
                    .tell(
                        new Listed(
                            peers.stream().filter(peer -> news.contains(peer.peer())).toList())));
  }

  private void onPlan(Plan nextPlan, List<SpreadAddress> nextSpread) {
    plan = nextPlan;
    spread = nextSpread;
    Set<List<String>> lists =
        plan.assignments().values().stream()
            .map(Assignment::candidates)
            .map(candidates -> candidates.stream().map(Candidate::node).toList())
            .collect(Collectors.toCollection(HashSet::new));
    for (SpreadAddress entry : spread) {
      // The announcing node watches its backends in the same way as a standby watches an owner.
      plan.assignment(entry.address())
          .flatMap(Assignment::owner)
          .ifPresent(
              owner ->
                  entry.backends().stream()
                      .filter(Backend::mayHaveConnections)
                      .forEach(backend -> lists.add(List.of(backend.node(), owner.node()))));
    }
    if (!lists.equals(candidateLists)) {
      candidateLists = lists;
      watch();
      tellUnreachable();
    }
  }

  private void watch() {
    Function<String, InetSocketAddress> address = node -> addressOf(reports.get(node));
    List<List<InetSocketAddress>> candidates =
        candidateLists.stream()
            .map(list -> list.stream().filter(reports::containsKey).map(address).toList())
            .collect(Collectors.toList());
    candidates.add(seniority);
    // A member without a report is behind a partition. If both sides send hellos, they find each
    // other sooner afterwards, as each kernel resolves a lost neighbor only once a second.
    PeerSet peers = watchPlan.peersOf(heartbeat.local(), nodes.keySet(), seniority, candidates);
    heartbeat.service().updatePeers(peers);
    Set<String> watched = peers.watched().stream().map(nodes::get).collect(Collectors.toSet());
    tracker.record(new NodeEvidence.Watched(watched));
  }

  private InetSocketAddress addressOf(SpeakerReport report) {
    return addressOf(report.lane().host());
  }

  private InetSocketAddress addressOf(String host) {
    return new InetSocketAddress(host, heartbeat.local().getPort());
  }

  private void onSecret(SecretChanged changed) {
    keys.agreed(changed.secret());
    onKeys();
  }

  private void onKeys() {
    Optional<MeshKeys> now = keys.now();
    if (!now.equals(signingKeys)) {
      signingKeys = now;
      now.ifPresent(heartbeat.service()::updateKeys);
    }
  }

  private void onObserved(Observed observed) {
    Observation observation = observed.observation();
    if (observation instanceof Observation.Alive alive) {
      tell(alive.peer(), HeartbeatStatus.HEARD, alive.incarnation());
    } else if (observation instanceof Observation.Leaving leaving) {
      tell(leaving.peer(), HeartbeatStatus.LEAVING, leaving.incarnation());
    } else if (observation instanceof Observation.Suspected suspected) {
      log.atInfo()
          .addKeyValue("peer", suspected.peer())
          .addKeyValue("reason", suspected.reason())
          .log("peer suspected");
      // Every other reason implies that the node's kernel has answered.
      boolean silent = suspected.reason() == Suspicion.SILENT;
      tell(observation.peer(), silent ? HeartbeatStatus.SILENT : HeartbeatStatus.NO_PROCESS, 0);
    } else if (observation instanceof Observation.Forgotten forgotten) {
      // Nobody watched the peer, so the cluster's failure detector judges it from now on.
      tell(forgotten.peer(), HeartbeatStatus.UNKNOWN, 0);
      tracker.record(new NodeEvidence.Unreachable(unreachable));
    } else if (observation instanceof Observation.Noted noted) {
      onNote(noted);
    } else if (observation instanceof Observation.ForeignCluster) {
      onForeignHost.accept(host(observation.peer()));
    }
  }

  // ---- peers that the hello has never heard

  private void readMembers() {

    List<InetSocketAddress> byAge = membership.byAge().stream().map(this::addressOf).toList();
    if (!byAge.equals(seniority)) {
      seniority = byAge;
      watch();
    }
    tellUnreachable();
  }

  private void tellUnreachable() {
    Predicate<String> isLost = membership.lost();
    Set<String> lost =
        candidateLists.stream()
            .flatMap(List::stream)
            .distinct()
            .filter(
                node ->
                    reports.containsKey(node)
                        && !addressOf(reports.get(node)).equals(heartbeat.local()))
            .filter(node -> isLost.test(host(addressOf(reports.get(node)))))
            .collect(Collectors.toSet());
    if (!lost.equals(unreachable)) {
      unreachable = lost;
      tracker.record(new NodeEvidence.Unreachable(lost));
    }
  }

  private static String host(InetSocketAddress peer) {
    return peer.getAddress().getHostAddress();
  }

  private void onNote(Observation.Noted noted) {
    try {
      listener.onClaims().accept(claimSender.receive(noted.peer(), noted.content()));
    } catch (IllegalArgumentException e) {
      log.atDebug().addKeyValue("peer", noted.peer()).setCause(e).log("ignoring an invalid note");
    }
  }

  private void onListed(Listed listed) {
    for (PeerView peer : listed.peers()) {
      switch (peer.status()) {
        case ALIVE -> tell(peer.peer(), HeartbeatStatus.HEARD, peer.incarnation());
        case LEAVING -> tell(peer.peer(), HeartbeatStatus.LEAVING, peer.incarnation());
        case DEAD -> tell(peer.peer(), HeartbeatStatus.SILENT, 0);
        case UNKNOWN -> {
          // There is nothing to report.
        }
      }
    }
  }

  private void tell(InetSocketAddress peer, HeartbeatStatus status, long process) {
    String node = nodes.get(peer);
    if (node != null) {
      tracker.record(new NodeEvidence.Heartbeat(node, status, process));
    }
  }
}
