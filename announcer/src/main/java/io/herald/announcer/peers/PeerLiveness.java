package io.herald.announcer.peers;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.SpreadAddress;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.NodeEvidence;
import io.herald.announcer.hello.MeshKey;
import io.herald.announcer.hello.MeshKeys;
import io.herald.announcer.hello.Observation;
import io.herald.announcer.hello.PeerSet;
import io.herald.announcer.hello.PeerView;
import io.herald.announcer.hello.Suspicion;
import io.herald.announcer.hello.WatchPlan;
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
 * Tells the heartbeat service which speakers to watch, as the plan and the speakers' reports
 * change, and passes its observations on to the announcers, by node name.
 */
public final class PeerLiveness {

  private static final Logger log = LoggerFactory.getLogger(PeerLiveness.class);

  public sealed interface Command {}

  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  public record PlanChanged(Plan plan) implements Command {}

  /** The members have agreed on a secret, which is used if the speakers have no keys. */
  public record SecretChanged(MeshKey secret) implements Command {}

  private record Observed(Observation observation) implements Command {}

  private record Listed(List<PeerView> peers) implements Command {}

  private enum Members implements Command {
    CHANGED,
    READ_AGAIN
  }

  /** The speakers' keys may have changed. */
  public record KeysChanged() implements Command {}

  /** The spread addresses have changed. */
  public record SpreadChanged(List<SpreadAddress> table) implements Command {}

  private final HelloPort hello;
  private final ActorRef<AnnouncementController.Command> announcers;
  private final HelloCourier courier;
  private final Consumer<String> onForeignHost;
  private final Membership membership;
  private Set<String> unreachable = Set.of();
  private final WatchPlan watchPlan = WatchPlan.DEFAULTS;
  private Map<String, SpeakerReport> reports = Map.of();
  private Plan plan = Plan.EMPTY;
  private List<SpreadAddress> spread = List.of();
  private Set<List<String>> candidateLists = Set.of();
  private Map<InetSocketAddress, String> nodes = Map.of();
  private final HelloKeys keys;
  private Optional<MeshKeys> signingKeys = Optional.empty();

  /** The members by age. The allocator usually runs on the first, and the next one watches it. */
  private List<InetSocketAddress> seniority = List.of();

  private PeerLiveness(
      ActorContext<Command> context,
      HelloPort hello,
      HelloCourier courier,
      ActorRef<AnnouncementController.Command> announcers,
      HelloKeys keys,
      Consumer<String> onForeignHost) {
    this.hello = hello;
    this.keys = keys;
    this.courier = courier;
    this.announcers = announcers;
    this.onForeignHost = onForeignHost;
    ActorRef<Command> self = context.getSelf();
    membership = new Membership(Cluster.get(context.getSystem()));
    Cluster.get(context.getSystem())
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ClusterEvent.ClusterDomainEvent.class, event -> Members.CHANGED),
                ClusterEvent.ClusterDomainEvent.class));

    hello.listen(observation -> self.tell(new Observed(observation)));
  }

  /** {@code onForeignHost} receives the hosts of speakers that belong to another cluster. */
  public static Behavior<Command> create(
      HelloPort hello,
      HelloCourier courier,
      ActorRef<AnnouncementController.Command> announcers,
      HelloKeys keys,
      Consumer<String> onForeignHost) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new PeerLiveness(context, hello, courier, announcers, keys, onForeignHost)
                        .receive(context, timers)));
  }

  private Behavior<Command> receive(ActorContext<Command> context, TimerScheduler<Command> timers) {
    return Behaviors.receive(Command.class)
        .onMessage(ReportsChanged.class, changed -> onReports(context, changed))
        .onMessage(PlanChanged.class, changed -> onPlan(changed.plan(), spread))
        .onMessage(SpreadChanged.class, changed -> onPlan(plan, changed.table()))
        .onMessage(SecretChanged.class, this::onSecret)
        .onMessage(KeysChanged.class, may -> onKeys())
        .onMessage(Observed.class, this::onObserved)
        .onMessage(Listed.class, this::onListed)
        .onMessageEquals(Members.CHANGED, () -> onMembers(timers))
        .onMessageEquals(Members.READ_AGAIN, this::readMembers)
        .build();
  }

  private Behavior<Command> onReports(ActorContext<Command> context, ReportsChanged changed) {
    Set<InetSocketAddress> news =
        changed.reports().values().stream()
            .filter(report -> !report.equals(reports.get(report.node())))
            .map(this::addressOf)
            .collect(Collectors.toSet());
    reports = changed.reports();
    Map<InetSocketAddress, String> next = new HashMap<>();
    reports.values().forEach(report -> next.put(addressOf(report), report.node()));
    nodes = next;

    Map<String, InetSocketAddress> byNode = new HashMap<>();
    next.forEach((address, node) -> byNode.put(node, address));
    courier.addresses(byNode);
    watch();
    tellUnreachable();
    // The hello may have heard these speakers before their reports said who they are.
    hello
        .service()
        .show(
            peers ->
                context
                    .getSelf()
                    .tell(
                        new Listed(
                            peers.stream().filter(peer -> news.contains(peer.peer())).toList())));
    return Behaviors.same();
  }

  private Behavior<Command> onPlan(Plan nextPlan, List<SpreadAddress> nextSpread) {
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
    return Behaviors.same();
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
    PeerSet peers = watchPlan.peersOf(hello.local(), nodes.keySet(), seniority, candidates);
    hello.service().updatePeers(peers);
    announcers.tell(
        new NodeEvidence.WatchChanged(
            peers.watched().stream().map(nodes::get).collect(Collectors.toSet())));
  }

  private InetSocketAddress addressOf(SpeakerReport report) {
    return addressOf(report.lane().host());
  }

  private InetSocketAddress addressOf(String host) {
    return new InetSocketAddress(host, hello.local().getPort());
  }

  private Behavior<Command> onSecret(SecretChanged changed) {
    keys.agreed(changed.secret());
    return onKeys();
  }

  private Behavior<Command> onKeys() {
    Optional<MeshKeys> now = keys.now();
    if (!now.equals(signingKeys)) {
      signingKeys = now;
      now.ifPresent(hello.service()::updateKeys);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onObserved(Observed observed) {
    Observation observation = observed.observation();
    if (observation instanceof Observation.Alive alive) {
      tell(alive.peer(), HelloStatus.HEARD, alive.incarnation());
    } else if (observation instanceof Observation.Leaving leaving) {
      tell(leaving.peer(), HelloStatus.LEAVING, leaving.incarnation());
    } else if (observation instanceof Observation.Suspected suspected) {
      log.atInfo()
          .addKeyValue("peer", suspected.peer())
          .addKeyValue("reason", suspected.reason())
          .log("peer suspected");
      // Every other reason implies that the node's kernel has answered.
      boolean silent = suspected.reason() == Suspicion.SILENT;
      tell(observation.peer(), silent ? HelloStatus.SILENT : HelloStatus.NO_PROCESS, 0);
    } else if (observation instanceof Observation.Forgotten forgotten) {
      // Nobody watched the peer, so the cluster's failure detector judges it from now on.
      tell(forgotten.peer(), HelloStatus.UNKNOWN, 0);
      announcers.tell(new NodeEvidence.UnreachableChanged(unreachable));
    } else if (observation instanceof Observation.Noted noted) {
      onNote(noted);
    } else if (observation instanceof Observation.ForeignCluster) {
      onForeignHost.accept(host(observation.peer()));
    }
    return Behaviors.same();
  }

  // ---- peers that the hello has never heard

  /** Akka may update {@code cluster.state()} after this event, so it is read again later. */
  private Behavior<Command> onMembers(TimerScheduler<Command> timers) {
    timers.startSingleTimer(Members.READ_AGAIN, Duration.ofSeconds(1));
    return readMembers();
  }

  private Behavior<Command> readMembers() {
    List<InetSocketAddress> byAge = membership.byAge().stream().map(this::addressOf).toList();
    if (!byAge.equals(seniority)) {
      seniority = byAge;
      watch();
    }
    tellUnreachable();
    return Behaviors.same();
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
                        && !addressOf(reports.get(node)).equals(hello.local()))
            .filter(node -> isLost.test(host(addressOf(reports.get(node)))))
            .collect(Collectors.toSet());
    if (!lost.equals(unreachable)) {
      unreachable = lost;
      announcers.tell(new NodeEvidence.UnreachableChanged(lost));
    }
  }

  private static String host(InetSocketAddress peer) {
    return peer.getAddress().getHostAddress();
  }

  private void onNote(Observation.Noted noted) {
    try {
      List<Claim> claims = ClaimNotes.read(noted.content());
      claims.forEach(claim -> courier.learn(claim.node(), noted.peer()));
      announcers.tell(new AnnouncementController.ClaimsHeard(claims, true));
    } catch (IllegalArgumentException e) {
      log.atDebug().addKeyValue("peer", noted.peer()).setCause(e).log("ignoring an invalid note");
    }
  }

  private Behavior<Command> onListed(Listed listed) {
    for (PeerView peer : listed.peers()) {
      switch (peer.status()) {
        case ALIVE -> tell(peer.peer(), HelloStatus.HEARD, peer.incarnation());
        case LEAVING -> tell(peer.peer(), HelloStatus.LEAVING, peer.incarnation());
        case DEAD -> tell(peer.peer(), HelloStatus.SILENT, 0);
        case UNKNOWN -> {
          // There is nothing to report.
        }
      }
    }
    return Behaviors.same();
  }

  private void tell(InetSocketAddress peer, HelloStatus status, long process) {
    String node = nodes.get(peer);
    if (node != null) {
      announcers.tell(new NodeEvidence.HelloChanged(node, status, process));
    }
  }
}
