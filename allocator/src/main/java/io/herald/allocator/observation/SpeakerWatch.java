package io.herald.allocator.observation;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Subscribe;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.model.net.Link;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Lane;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the speakers to plan with: those that have reported and are members of the cluster. An
 * unreachable member does not lose its addresses, because the observer itself may be stalled or cut
 * off, and a standby replaces a dead speaker long before the next plan. See {@link
 * io.herald.allocator.placement.UnreachableOwners}. The actor notifies its owner at the start and
 * on each change, and removes the reports of speakers that are gone permanently.
 */
public final class SpeakerWatch {

  private static final Logger log = LoggerFactory.getLogger(SpeakerWatch.class);

  /**
   * The state that is sent to the owner.
   *
   * @param reports the reports of the live speakers, by node name
   * @param missingSpeakers the last reports of the speakers that have been unreachable for a while,
   *     or were removed from the cluster, without having announced their shutdown
   * @param departed the nodes among those whose speakers are leaving or have left the cluster
   * @param links the interfaces in every report, including those of speakers that have left
   * @param allReported whether every reachable speaker has reported
   */
  public record Live(
      Map<String, SpeakerReport> reports,
      Map<String, SpeakerReport> missingSpeakers,
      Set<String> departed,
      Map<String, List<Link>> links,
      boolean allReported) {

    public static final Live NONE = new Live(Map.of(), Map.of(), Set.of(), Map.of(), false);

    /**
     * Returns the missing speakers whose nodes are alive: this speaker stands in for them, or they
     * have left the cluster and their hosts are not silent. The second case covers rollouts in
     * large clusters, where a speaker watches only some nodes.
     */
    public List<SpeakerReport> missingOnLiveNodes(NodeView nodes) {
      Set<String> silent = nodes.silentHosts();
      return missingSpeakers.values().stream()
          .filter(
              report ->
                  nodes.entry(report.node()).standIn()
                      || (departed.contains(report.node())
                          && !silent.contains(report.lane().host())))
          .toList();
    }
  }

  public interface Command {}

  /** The names of all Nodes in Kubernetes. The owner sends this every few seconds. */
  public record Nodes(Set<String> names) implements Command {}

  private record Reports(Map<String, SpeakerReport> reports) implements Command {}

  private enum MembersChanged implements Command {
    CHANGED
  }

  private enum Timer implements Command {
    SWEEP,
    /** A member may have been unreachable for longer than the timeout. */
    RECHECK
  }

  /** A speaker that is unreachable for longer is reported in {@code missingSpeakers}. */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration SWEEP = Duration.ofMinutes(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  private static final List<ReplicatedReports<?>> NODE_REPORTS =
      List.of(ReplicatedReports.SPEAKERS, ReplicatedReports.ROUTERS, PoolReplicas.REPORTS);
  private static final Set<MemberStatus> STAYING =
      Set.of(MemberStatus.up(), MemberStatus.weaklyUp());
  private static final Set<MemberStatus> LEAVING =
      Set.of(MemberStatus.leaving(), MemberStatus.exiting());

  private final Cluster cluster;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Live> owner;
  private final ActorSystem<?> system;
  private final DepartedSpeakers retention = new DepartedSpeakers();
  private Map<String, SpeakerReport> reports = Map.of();
  private final Map<Lane, Long> unreachableSince = new HashMap<>();
  private @Nullable Live lastSent;

  private SpeakerWatch(
      ActorContext<Command> context, TimerScheduler<Command> timers, ActorRef<Live> owner) {
    this.timers = timers;
    this.owner = owner;
    system = context.getSystem();
    cluster = Cluster.get(system);
    ActorRef<Command> me = context.getSelf();
    // The child's termination is not handled, so it stops this actor too.
    context.watch(
        context.spawn(
            ReplicatedReports.SPEAKERS.follow(all -> me.tell(new Reports(all))), "reports"));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ClusterEvent.ClusterDomainEvent.class, event -> MembersChanged.CHANGED),
                ClusterEvent.ClusterDomainEvent.class));
  }

  public static Behavior<Command> create(ActorRef<Live> owner) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Timer.SWEEP, SWEEP);
                  return new SpeakerWatch(context, timers, owner).receive();
                }));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Reports.class, this::onReports)
        .onMessage(Nodes.class, this::onNodes)
        .onMessageEquals(MembersChanged.CHANGED, this::onMembers)
        .onMessageEquals(Timer.SWEEP, this::sweep)
        .onMessageEquals(Timer.RECHECK, this::tell)
        .build();
  }

  private Behavior<Command> onReports(Reports changed) {
    reports = Map.copyOf(changed.reports());
    return tell();
  }

  /** Akka may update {@code cluster.state()} after this event, so it is read again later. */
  private Behavior<Command> onMembers() {
    timers.startSingleTimer(MembersChanged.CHANGED, Timer.RECHECK, Duration.ofSeconds(1));
    return tell();
  }

  private Behavior<Command> tell() {
    Live live = live();
    if (!live.equals(lastSent)) {
      lastSent = live;
      owner.tell(live);
    }
    return Behaviors.same();
  }

  private Map<Lane, MemberStatus> members() {
    Map<Lane, MemberStatus> members = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      members.put(Members.lane(member.uniqueAddress()), member.status());
    }
    return members;
  }

  /** Downs the unreachable members whose Nodes were deleted. A live speaker would rejoin. */
  private Behavior<Command> onNodes(Nodes nodes) {
    Set<Lane> timedOut = timedOut(unreachable());
    Set<Lane> deleted =
        reports.values().stream()
            .filter(report -> !nodes.names().contains(report.node()))
            .map(SpeakerReport::lane)
            .filter(timedOut::contains)
            .collect(Collectors.toSet());
    for (Member member : cluster.state().getUnreachable()) {
      if (deleted.contains(Members.lane(member.uniqueAddress()))) {
        log.atInfo()
            .addKeyValue("member", member.address().hostPort())
            .log("removing the member of a node that was deleted");
        cluster.manager().tell(new Down(member.address()));
      }
    }
    return Behaviors.same();
  }

  private Behavior<Command> sweep() {
    Set<Lane> members = members().keySet();
    members.removeAll(unreachable());
    Set<String> departedNodes =
        reports.values().stream()
            .filter(report -> !members.contains(report.lane()))
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    for (String node : retention.forgotten(departedNodes, System.nanoTime())) {
      log.atInfo()
          .addKeyValue("node", node)
          .log("forgetting a speaker that left the cluster long ago");
      SelfUniqueAddress self = DistributedData.get(system).selfUniqueAddress();
      ActorRef<Replicator.Command> replicator = DistributedData.get(system).replicator();
      Replicator.WriteConsistency most = LiveMembers.of(system).write(WRITE_TIMEOUT);
      NODE_REPORTS.forEach(
          table -> replicator.tell(table.forget(self, node, most, system.ignoreRef())));
    }
    return Behaviors.same();
  }

  private Set<Lane> unreachable() {
    return cluster.state().getUnreachable().stream()
        .map(member -> Members.lane(member.uniqueAddress()))
        .collect(Collectors.toSet());
  }

  /** Returns the members that are unreachable for longer than a load spike or a brief outage. */
  private Set<Lane> timedOut(Set<Lane> unreachable) {
    long now = System.nanoTime();
    unreachableSince.keySet().retainAll(unreachable);
    unreachable.forEach(lane -> unreachableSince.putIfAbsent(lane, now));
    Set<Lane> timedOut = new HashSet<>(unreachable);
    timedOut.removeIf(lane -> now - unreachableSince.get(lane) < UNREACHABLE_TIMEOUT.toNanos());
    if (timedOut.size() < unreachable.size() && !timers.isTimerActive(Timer.RECHECK)) {
      timers.startSingleTimer(Timer.RECHECK, UNREACHABLE_TIMEOUT);
    }
    return timedOut;
  }

  /** What a speaker's last report counts for in the next plan. */
  private enum Presence {
    REACHABLE,
    /** It keeps its addresses, because the observer itself may be cut off. */
    BRIEFLY_UNREACHABLE,
    /** It has been unreachable for longer than the timeout. */
    TIMED_OUT,
    /** It is no longer a member, and did not announce a handover. */
    DEPARTED,
    /** It has handed over and left. */
    SHUT_DOWN;

    static Presence of(
        SpeakerReport report, MemberStatus status, Set<Lane> unreachable, Set<Lane> timedOut) {
      if (timedOut.contains(report.lane()) && !report.leaving()) {
        return TIMED_OUT;
      } else if (STAYING.contains(status)) {
        return unreachable.contains(report.lane()) ? BRIEFLY_UNREACHABLE : REACHABLE;
      } else if (!report.leaving()) {
        return DEPARTED;
      }
      return LEAVING.contains(status) ? REACHABLE : SHUT_DOWN;
    }
  }

  private Live live() {
    Map<Lane, MemberStatus> members = members();
    Set<Lane> unreachable = unreachable();
    Set<Lane> timedOut = timedOut(unreachable);
    Map<String, SpeakerReport> live = new TreeMap<>();
    Map<String, SpeakerReport> missing = new TreeMap<>();
    Set<String> departed = new TreeSet<>();
    Map<String, List<Link>> links = new TreeMap<>();
    reports.forEach(
        (node, report) -> {
          links.put(node, report.links());
          MemberStatus status = members.getOrDefault(report.lane(), MemberStatus.removed());
          switch (Presence.of(report, status, unreachable, timedOut)) {
            case REACHABLE -> live.put(node, report);
            case BRIEFLY_UNREACHABLE -> live.put(node, report.thatIsUnreachable());
            case TIMED_OUT -> missing.put(node, report);
            case DEPARTED -> {
              missing.put(node, report);
              departed.add(node);
            }
            case SHUT_DOWN -> {}
          }
        });
    return new Live(live, missing, departed, links, haveAllReported(members, unreachable));
  }

  private boolean haveAllReported(Map<Lane, MemberStatus> members, Set<Lane> unreachable) {
    Set<Lane> reported =
        reports.values().stream().map(SpeakerReport::lane).collect(Collectors.toSet());
    return members.entrySet().stream()
        .filter(member -> STAYING.contains(member.getValue()))
        .map(Map.Entry::getKey)
        .allMatch(lane -> reported.contains(lane) || unreachable.contains(lane));
  }
}
