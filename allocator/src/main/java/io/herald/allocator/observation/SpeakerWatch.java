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
import io.herald.actors.net.Link;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.ReplicatedReports;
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
 * Which speakers there are to plan with: those that reported, whose process is a member of the
 * cluster. That somebody cannot reach a member is no reason to take its addresses away: it may be
 * the one who looks that stood still or is cut off, ownership is sticky, and a speaker that is
 * really dead has been replaced by its standby long before anybody plans anew. See {@link
 * io.herald.allocator.placement.UnreachableOwners}. Tells its owner at start and on each change,
 * and removes the reports of those who are gone for good.
 */
public final class SpeakerWatch {

  private static final Logger log = LoggerFactory.getLogger(SpeakerWatch.class);

  /**
   * To the owner.
   *
   * @param reports by node name
   * @param outOfSight the last reports of the speakers that have been out of reach for a while, or
   *     were removed from the cluster, without a word from them
   * @param departed those of their nodes whose speakers leave the cluster, or are no members any
   *     more
   * @param links the interfaces in every report, also of speakers that have left
   * @param complete whether every speaker that could report, being reachable, has done so
   */
  public record Live(
      Map<String, SpeakerReport> reports,
      Map<String, SpeakerReport> outOfSight,
      Set<String> departed,
      Map<String, List<Link>> links,
      boolean complete) {

    /** Before anybody has reported. */
    public static final Live NONE = new Live(Map.of(), Map.of(), Set.of(), Map.of(), false);

    /**
     * Those out of sight whose nodes live: this speaker stands in for them, or they have left the
     * cluster and are not missed. In a large cluster it watches only some, and a rollout has each
     * one leave.
     */
    public List<SpeakerReport> away(NodeView nodes) {
      Set<String> silent = nodes.silentHosts();
      return outOfSight.values().stream()
          .filter(
              report ->
                  nodes.entry(report.node()).standIn()
                      || (departed.contains(report.node())
                          && !silent.contains(report.lane().host())))
          .toList();
    }
  }

  /** Messages to this actor. */
  public interface Command {}

  /**
   * What Kubernetes says; to be repeated every few seconds.
   *
   * @param names of all Nodes that there are
   */
  public record Nodes(Set<String> names) implements Command {}

  private record Reports(Map<String, SpeakerReport> reports) implements Command {}

  private enum Members implements Command {
    CHANGED
  }

  private enum Timer implements Command {
    SWEEP,
    /** Somebody may have been out of reach for long enough. */
    SIGHT
  }

  /** What is out of reach for longer is planned for as {@code outOfSight}. */
  private static final Duration SIGHT = Duration.ofSeconds(5);

  private static final Duration SWEEP = Duration.ofMinutes(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  private static final Set<MemberStatus> STAYING =
      Set.of(MemberStatus.up(), MemberStatus.weaklyUp());
  private static final Set<MemberStatus> LEAVING =
      Set.of(MemberStatus.leaving(), MemberStatus.exiting());

  private final Cluster cluster;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Live> owner;
  private final ActorSystem<?> system;
  private final DepartedSpeakers departed = new DepartedSpeakers();
  private Map<String, SpeakerReport> reports = Map.of();
  private final Map<Lane, Long> unreachableSince = new HashMap<>();
  private @Nullable Live told;

  private SpeakerWatch(
      ActorContext<Command> context, TimerScheduler<Command> timers, ActorRef<Live> owner) {
    this.timers = timers;
    this.owner = owner;
    system = context.getSystem();
    cluster = Cluster.get(system);
    ActorRef<Command> me = context.getSelf();
    // It may not fail alone: its end, which nobody expects, is the end of this one.
    context.watch(
        context.spawn(
            ReplicatedReports.SPEAKERS.follow(all -> me.tell(new Reports(all))), "reports"));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ClusterEvent.ClusterDomainEvent.class, event -> Members.CHANGED),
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
        .onMessageEquals(Members.CHANGED, this::onMembers)
        .onMessageEquals(Timer.SWEEP, this::sweep)
        .onMessageEquals(Timer.SIGHT, this::tell)
        .build();
  }

  private Behavior<Command> onReports(Reports changed) {
    reports = Map.copyOf(changed.reports());
    return tell();
  }

  /**
   * Akka may update {@code cluster.state()} after this event arrives, so it is read again later.
   */
  private Behavior<Command> onMembers() {
    timers.startSingleTimer(Members.CHANGED, Timer.SIGHT, Duration.ofSeconds(1));
    return tell();
  }

  private Behavior<Command> tell() {
    Live live = live();
    if (!live.equals(told)) {
      told = live;
      owner.tell(live);
    }
    return Behaviors.same();
  }

  private Map<Lane, MemberStatus> members() {
    Map<Lane, MemberStatus> members = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      members.put(Lane.of(member.uniqueAddress()), member.status());
    }
    return members;
  }

  /**
   * A node that was deleted does not come back as the same member. Should its speaker live all the
   * same, it joins anew.
   */
  private Behavior<Command> onNodes(Nodes nodes) {
    Set<Lane> lost = lost(unreachable());
    Set<Lane> deleted =
        reports.values().stream()
            .filter(report -> !nodes.names().contains(report.node()))
            .map(SpeakerReport::lane)
            .filter(lost::contains)
            .collect(Collectors.toSet());
    for (Member member : cluster.state().getUnreachable()) {
      if (deleted.contains(Lane.of(member.uniqueAddress()))) {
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
    Set<String> gone =
        reports.values().stream()
            .filter(report -> !members.contains(report.lane()))
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    for (String node : departed.forgotten(gone, System.nanoTime())) {
      log.atInfo()
          .addKeyValue("node", node)
          .log("forgetting a speaker that left the cluster long ago");
      SelfUniqueAddress self = DistributedData.get(system).selfUniqueAddress();
      ActorRef<Replicator.Command> replicator = DistributedData.get(system).replicator();
      Replicator.WriteConsistency most = LiveMembers.of(system).write(WRITE_TIMEOUT);
      replicator.tell(ReplicatedReports.SPEAKERS.forget(self, node, most, system.ignoreRef()));
    }
    return Behaviors.same();
  }

  private Set<Lane> unreachable() {
    return cluster.state().getUnreachable().stream()
        .map(member -> Lane.of(member.uniqueAddress()))
        .collect(Collectors.toSet());
  }

  /** Those that have been out of reach for longer than a busy machine or a short cut takes. */
  private Set<Lane> lost(Set<Lane> unreachable) {
    long now = System.nanoTime();
    unreachableSince.keySet().retainAll(unreachable);
    unreachable.forEach(lane -> unreachableSince.putIfAbsent(lane, now));
    Set<Lane> lost = new HashSet<>(unreachable);
    lost.removeIf(lane -> now - unreachableSince.get(lane) < SIGHT.toNanos());
    if (lost.size() < unreachable.size() && !timers.isTimerActive(Timer.SIGHT)) {
      timers.startSingleTimer(Timer.SIGHT, SIGHT);
    }
    return lost;
  }

  private Live live() {
    Map<Lane, MemberStatus> members = members();
    Set<Lane> unreachable = unreachable();
    Set<Lane> lost = lost(unreachable);
    Map<String, SpeakerReport> live = new TreeMap<>();
    Map<String, SpeakerReport> outOfSight = new TreeMap<>();
    Set<String> left = new TreeSet<>();
    Map<String, List<Link>> links = new TreeMap<>();
    Set<Lane> reported = new HashSet<>();
    reports.forEach(
        (node, report) -> {
          reported.add(report.lane());
          links.put(node, report.links());
          MemberStatus status = members.getOrDefault(report.lane(), MemberStatus.removed());
          if (lost.contains(report.lane()) && !report.leaving()) {
            outOfSight.put(node, report);
          } else if (STAYING.contains(status)) {
            live.put(
                node, unreachable.contains(report.lane()) ? report.thatIsUnreachable() : report);
          } else if (!report.leaving()) {
            // Also one that leaves the cluster without having said that it hands over.
            outOfSight.put(node, report);
            left.add(node);
          } else if (LEAVING.contains(status)) {
            live.put(node, report);
          }
        });
    members.keySet().removeAll(unreachable);
    boolean complete =
        members.entrySet().stream()
            .filter(member -> STAYING.contains(member.getValue()))
            .allMatch(member -> reported.contains(member.getKey()));
    return new Live(live, outOfSight, left, links, complete);
  }
}
