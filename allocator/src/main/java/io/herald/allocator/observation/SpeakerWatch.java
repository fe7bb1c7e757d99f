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
import io.herald.actors.inbox.ActorInbox;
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
import java.util.stream.Collectors;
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
 * io.herald.placement.owners.MissingSpeakers}.
 */
public final class SpeakerWatch {

  private static final Logger log = LoggerFactory.getLogger(SpeakerWatch.class);

  /**
   * The speakers' reports, sorted by whether the allocator can plan with each speaker.
   *
   * @param reports the reports of the live speakers, by node name
   * @param missingSpeakers the last reports of the speakers that have been unreachable for {@code
   *     SpeakerWatchCore.UNREACHABLE_TIMEOUT}, or were removed from the cluster, without having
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

  private enum Timer implements Command {
    SWEEP
  }

  private static final Duration SWEEP = Duration.ofMinutes(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  private static final List<ReplicatedReports<?>> NODE_REPORTS =
      List.of(ReplicatedReports.SPEAKERS, ReplicatedReports.ROUTERS, PoolReplicas.REPORTS);
  private static final Set<MemberStatus> STAYING =
      Set.of(MemberStatus.up(), MemberStatus.weaklyUp());
  private static final Set<MemberStatus> LEAVING =
      Set.of(MemberStatus.leaving(), MemberStatus.exiting());

  private final Cluster cluster;
  private final SpeakerWatchCore core;
  private final ActorSystem<?> system;
  private final DepartedSpeakers retention = new DepartedSpeakers();

  private SpeakerWatch(
      ActorContext<Command> context, TimerScheduler<Command> timers, ActorRef<Speakers> allocator) {

    system = context.getSystem();
    cluster = Cluster.get(system);
    ActorRef<Command> me = context.getSelf();
    core = new SpeakerWatchCore(new ActorInbox<>(me, timers), this::membership, allocator::tell);
    // Follow the speakers' replicated reports in a child actor. There is no handler for {@code
    // Terminated}, so this actor fails if the child stops.
    context.watch(
        context.spawn(
            ReplicatedReports.SPEAKERS.follow(all -> me.tell(new SpeakerWatchCore.Reports(all))),
            "reports"));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ClusterEvent.ClusterDomainEvent.class,
                    event -> SpeakerWatchCore.MembersChanged.CHANGED),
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
        .onMessage(Nodes.class, this::onNodes)
        .onMessageEquals(Timer.SWEEP, this::sweep)
        .onAnyMessage(
            message -> {
              core.handle(message);
              return Behaviors.same();
            })
        .build();
  }

  private SpeakerWatchCore.Membership membership() {
    Set<MemberId> staying = new HashSet<>();
    Set<MemberId> leaving = new HashSet<>();
    members()
        .forEach(
            (id, status) -> {
              if (STAYING.contains(status)) {
                staying.add(id);
              } else if (LEAVING.contains(status)) {
                leaving.add(id);
              }
            });
    return new SpeakerWatchCore.Membership(staying, leaving, unreachable());
  }

  private Map<MemberId, MemberStatus> members() {
    Map<MemberId, MemberStatus> members = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      members.put(Members.memberId(member.uniqueAddress()), member.status());
    }
    return members;
  }

  /**
   * Removes from the Akka cluster each speaker that has been unreachable for {@code
   * SpeakerWatchCore.UNREACHABLE_TIMEOUT} and whose Node was deleted. A mistake does no lasting
   * harm, because a speaker that is still alive rejoins.
   */
  private Behavior<Command> onNodes(Nodes nodes) {
    Set<MemberId> timedOut = core.timedOut(unreachable());
    Set<MemberId> deleted =
        core.reports().stream()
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
        core.reports().stream()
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
}
