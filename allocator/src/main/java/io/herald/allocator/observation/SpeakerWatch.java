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
import io.herald.model.plan.MemberId;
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
 * A child actor of the allocator that tracks which speakers it can plan with: those that are
 * cluster members and have replicated a report about their node. It sends a {@link Speakers} to the
 * allocator at the start and after each change. It also deletes the reports of speakers that have
 * been gone for {@link DepartedSpeakers#TIMEOUT}.
 *
 * <p>A speaker does not lose its addresses merely because it is unreachable. The allocator's own
 * node may be the one that is stalled or cut off, and if the speaker's node is really dead, a
 * standby takes over without waiting for a new plan. See {@link
 * io.herald.placement.owners.UnreachableOwners}.
 */
public final class SpeakerWatch {

  private static final Logger log = LoggerFactory.getLogger(SpeakerWatch.class);

  /**
   * The speakers' reports, sorted by whether the allocator can plan with each speaker.
   *
   * @param reports the reports of the live speakers, by node name
   * @param missingSpeakers the last reports of the speakers that have been unreachable for {@code
   *     SpeakerWatch.UNREACHABLE_TIMEOUT}, or were removed from the cluster, without having
   *     announced their shutdown
   * @param departed the nodes of those missing speakers that are leaving or have left the cluster
   * @param links the network interfaces of each node that has a report, even if its speaker has
   *     left
   * @param allReported whether every reachable cluster member has a report
   */
  public record Speakers(
      Map<String, SpeakerReport> reports,
      Map<String, SpeakerReport> missingSpeakers,
      Set<String> departed,
      Map<String, List<Link>> links,
      boolean allReported) {

    public static final Speakers NONE = new Speakers(Map.of(), Map.of(), Set.of(), Map.of(), false);

    /**
     * Returns the last reports of the speakers that are missing although their nodes are still
     * alive, as during an update of Herald. A node counts as alive if the local speaker answers ARP
     * and NDP on its behalf. It also counts as alive if its speaker has left the cluster and the
     * node is not known to have stopped responding. That second rule is for large clusters, where
     * each speaker monitors only some of the nodes.
     */
    public List<SpeakerReport> missingOnLiveNodes(NodeView nodes) {
      Set<String> silent = nodes.silentHosts();
      return missingSpeakers.values().stream()
          .filter(
              report ->
                  nodes.entry(report.node()).standIn()
                      || (departed.contains(report.node())
                          && !silent.contains(report.memberId().host())))
          .toList();
    }
  }

  public interface Command {}

  /**
   * The names of all Nodes in Kubernetes. The allocator sends this in each periodic pass, so that
   * the speakers of deleted Nodes can be removed from the cluster.
   */
  public record Nodes(Set<String> names) implements Command {}

  private record Reports(Map<String, SpeakerReport> reports) implements Command {}

  private enum MembersChanged implements Command {
    CHANGED
  }

  private enum Timer implements Command {
    SWEEP,
    /**
     * A timer message to read the cluster's membership again, because an unreachable member may
     * have exceeded its timeout, or Akka may have updated its state late.
     */
    RECHECK
  }

  /**
   * How long a speaker may be unreachable before the allocator treats it as missing instead of
   * live.
   */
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
  private final ActorRef<Speakers> allocator;
  private final ActorSystem<?> system;
  private final DepartedSpeakers retention = new DepartedSpeakers();
  private Map<String, SpeakerReport> reports = Map.of();
  private final Map<MemberId, Long> unreachableSince = new HashMap<>();
  private @Nullable Speakers lastSent;

  private SpeakerWatch(
      ActorContext<Command> context, TimerScheduler<Command> timers, ActorRef<Speakers> allocator) {
    this.timers = timers;
    this.allocator = allocator;
    system = context.getSystem();
    cluster = Cluster.get(system);
    ActorRef<Command> me = context.getSelf();
    // Follow the speakers' replicated reports in a child actor. There is no handler for {@code
    // Terminated}, so this actor fails if the child stops.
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

  public static Behavior<Command> create(ActorRef<Speakers> allocator) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Timer.SWEEP, SWEEP);
                  return new SpeakerWatch(context, timers, allocator).receive();
                }));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Reports.class, this::onReports)
        .onMessage(Nodes.class, this::onNodes)
        .onMessageEquals(MembersChanged.CHANGED, this::onMembers)
        .onMessageEquals(Timer.SWEEP, this::sweep)
        .onMessageEquals(Timer.RECHECK, this::sendIfChanged)
        .build();
  }

  private Behavior<Command> onReports(Reports changed) {
    reports = Map.copyOf(changed.reports());
    return sendIfChanged();
  }

  /**
   * Handles a change of the cluster's membership. Akka may update {@code cluster.state()} only
   * after it has sent the event, so the state is read at once and again a second later.
   */
  private Behavior<Command> onMembers() {
    timers.startSingleTimer(MembersChanged.CHANGED, Timer.RECHECK, Duration.ofSeconds(1));
    return sendIfChanged();
  }

  private Behavior<Command> sendIfChanged() {
    Speakers live = live();
    if (!live.equals(lastSent)) {
      lastSent = live;
      allocator.tell(live);
    }
    return Behaviors.same();
  }

  private Map<MemberId, MemberStatus> members() {
    Map<MemberId, MemberStatus> members = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      members.put(Members.memberId(member.uniqueAddress()), member.status());
    }
    return members;
  }

  /**
   * Removes from the Akka cluster each speaker that has been unreachable for {@link
   * #UNREACHABLE_TIMEOUT} and whose Node was deleted. A mistake does no lasting harm, because a
   * speaker that is still alive rejoins.
   */
  private Behavior<Command> onNodes(Nodes nodes) {
    Set<MemberId> timedOut = timedOut(unreachable());
    Set<MemberId> deleted =
        reports.values().stream()
            .filter(report -> !nodes.names().contains(report.node()))
            .map(SpeakerReport::memberId)
            .filter(timedOut::contains)
            .collect(Collectors.toSet());
    for (Member member : cluster.state().getUnreachable()) {
      if (deleted.contains(Members.memberId(member.uniqueAddress()))) {
        log.atInfo()
            .addKeyValue("member", member.address().hostPort())
            .log("removing an unreachable speaker from the cluster, because its Node was deleted");
        cluster.manager().tell(new Down(member.address()));
      }
    }
    return Behaviors.same();
  }

  private Behavior<Command> sweep() {
    Set<MemberId> members = members().keySet();
    members.removeAll(unreachable());
    Set<String> departedNodes =
        reports.values().stream()
            .filter(report -> !members.contains(report.memberId()))
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    for (String node : retention.expired(departedNodes, System.nanoTime())) {
      log.atInfo()
          .addKeyValue("node", node)
          .log("forgetting a speaker that left the cluster long ago");
      SelfUniqueAddress self = DistributedData.get(system).selfUniqueAddress();
      ActorRef<Replicator.Command> replicator = DistributedData.get(system).replicator();
      Replicator.WriteConsistency most = LiveMembers.of(system).write(WRITE_TIMEOUT);
      NODE_REPORTS.forEach(
          table -> replicator.tell(table.remove(self, node, most, system.ignoreRef())));
    }
    return Behaviors.same();
  }

  private Set<MemberId> unreachable() {
    return cluster.state().getUnreachable().stream()
        .map(member -> Members.memberId(member.uniqueAddress()))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the cluster members that have been unreachable for {@link #UNREACHABLE_TIMEOUT}, which
   * is longer than a load spike lasts. Schedules another check if others are unreachable too.
   */
  private Set<MemberId> timedOut(Set<MemberId> unreachable) {
    long now = System.nanoTime();
    unreachableSince.keySet().retainAll(unreachable);
    unreachable.forEach(memberId -> unreachableSince.putIfAbsent(memberId, now));
    Set<MemberId> timedOut = new HashSet<>(unreachable);
    timedOut.removeIf(
        memberId -> now - unreachableSince.get(memberId) < UNREACHABLE_TIMEOUT.toNanos());
    if (timedOut.size() < unreachable.size() && !timers.isTimerActive(Timer.RECHECK)) {
      timers.startSingleTimer(Timer.RECHECK, UNREACHABLE_TIMEOUT);
    }
    return timedOut;
  }

  /**
   * The state of a speaker in the Akka cluster, which decides whether the allocator plans with it.
   */
  private enum Presence {
    REACHABLE,
    /**
     * The speaker has been unreachable for less than {@link SpeakerWatch#UNREACHABLE_TIMEOUT}. It
     * still counts as live, because the allocator's own node may be the one that is cut off.
     */
    BRIEFLY_UNREACHABLE,
    /**
     * The speaker has been unreachable for at least {@link SpeakerWatch#UNREACHABLE_TIMEOUT}, and
     * counts as missing.
     */
    TIMED_OUT,
    /**
     * The speaker is no longer a full cluster member, but has not announced a shutdown. It counts
     * as missing.
     */
    DEPARTED,
    /**
     * The speaker has announced its shutdown and left the cluster, so the allocator plans without
     * it.
     */
    SHUT_DOWN;

    static Presence of(
        SpeakerReport report,
        MemberStatus status,
        Set<MemberId> unreachable,
        Set<MemberId> timedOut) {
      if (timedOut.contains(report.memberId()) && !report.leaving()) {
        return TIMED_OUT;
      } else if (STAYING.contains(status)) {
        return unreachable.contains(report.memberId()) ? BRIEFLY_UNREACHABLE : REACHABLE;
      } else if (!report.leaving()) {
        return DEPARTED;
      }
      return LEAVING.contains(status) ? REACHABLE : SHUT_DOWN;
    }
  }

  private Speakers live() {
    Map<MemberId, MemberStatus> members = members();
    Set<MemberId> unreachable = unreachable();
    Set<MemberId> timedOut = timedOut(unreachable);
    Map<String, SpeakerReport> live = new TreeMap<>();
    Map<String, SpeakerReport> missing = new TreeMap<>();
    Set<String> departed = new TreeSet<>();
    Map<String, List<Link>> links = new TreeMap<>();
    reports.forEach(
        (node, report) -> {
          links.put(node, report.links());
          MemberStatus status = members.getOrDefault(report.memberId(), MemberStatus.removed());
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
    return new Speakers(live, missing, departed, links, haveAllReported(members, unreachable));
  }

  private boolean haveAllReported(Map<MemberId, MemberStatus> members, Set<MemberId> unreachable) {
    Set<MemberId> reported =
        reports.values().stream().map(SpeakerReport::memberId).collect(Collectors.toSet());
    return members.entrySet().stream()
        .filter(member -> STAYING.contains(member.getValue()))
        .map(Map.Entry::getKey)
        .allMatch(memberId -> reported.contains(memberId) || unreachable.contains(memberId));
  }
}
