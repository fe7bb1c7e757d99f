package io.herald.bootstrap.downing;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.TrustSetup;
import io.herald.bootstrap.internals.AkkaInternals;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that polls Akka's cluster state, and marks the members that {@link DowningRule} selects
 * as down. Akka then removes them from the cluster.
 */
public final class Downing {
  /** The log message with which a speaker removes another member. */
  public static final String REMOVAL_MESSAGE =
      "removing an unreachable member, so that others can join, leave or count as reachable";

  private static final Logger log = LoggerFactory.getLogger(Downing.class);
  private static final Duration TICK = Duration.ofMillis(250);

  /**
   * If two polls of the cluster state are further apart than this, the speaker's own process counts
   * as having been paused. A paused process sees other members as unreachable although they are
   * healthy. Polls are normally at most 1 s apart, and a pause needs about 3 s to make Akka mark
   * other members unreachable.
   */
  private static final Duration STALL_THRESHOLD = Duration.ofSeconds(2);

  private enum Command {
    POLL
  }

  private final Cluster cluster;
  private final DowningRule<UniqueAddress> rule;
  private final LiveMembers liveMembers;
  private final TrustSetup trust;
  private final Supplier<Set<Address>> allocators;
  private final Supplier<Set<MemberId>> memberIds;

  private Downing(
      ActorSystem<?> system,
      DowningRule.Timeouts timeouts,
      Supplier<Set<Address>> allocators,
      Supplier<Set<MemberId>> memberIds) {
    this.cluster = Cluster.get(system);
    this.rule = new DowningRule<>(timeouts, STALL_THRESHOLD, now());
    this.liveMembers = LiveMembers.of(system);
    this.trust = TrustSetup.of(system);
    this.allocators = allocators;
    this.memberIds = memberIds;
  }

  /**
   * Creates the actor.
   *
   * @param allocators supplies the addresses of the reachable speakers that run an active allocator
   * @param memberIds supplies the member IDs of the speakers that have reported a running
   *     announcer, the actor that announces their addresses; empty if no report has arrived yet
   */
  static Behavior<?> create(
      DowningRule.Timeouts timeouts,
      Supplier<Set<Address>> allocators,
      Supplier<Set<MemberId>> memberIds) {
    return Behaviors.<Command>setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Members.poll(context, timers, Command.POLL);
                  var downing = new Downing(context.getSystem(), timeouts, allocators, memberIds);
                  return Behaviors.receive(Command.class)
                      .onMessageEquals(Command.POLL, () -> downing.onPoll(timers))
                      .build();
                }));
  }

  private Behavior<Command> onPoll(TimerScheduler<Command> timers) {
    var state = cluster.state();
    Set<Member> unreachable = trust.unreachable(state);
    // Pass no members to the downing rule if all are reachable and this speaker is Up. That is the
    // usual case, and describing hundreds of members at each poll would waste CPU time.
    boolean settled =
        state.unreachable().isEmpty() && cluster.selfMember().status().equals(MemberStatus.up());
    if (!settled) {
      timers.startSingleTimer("unsettled", Command.POLL, TICK);
    }
    List<DowningRule.MemberView<UniqueAddress>> members =
        settled ? List.of() : memberViews(state, unreachable);
    for (var address : rule.membersToRemove(members, allocator(), now())) {
      log.atWarn()
          .addKeyValue("member", address.address().hostPort())
          .addKeyValue("members", state.members().size())
          .addKeyValue("unreachable", state.getUnreachable().size())
          .log(
              address.equals(cluster.selfUniqueAddress())
                  ? "the cluster does not admit this speaker; starting over"
                  : REMOVAL_MESSAGE);
      cluster.down(address.address());
    }
    return Behaviors.same();
  }

  private DowningRule.Allocator allocator() {
    var speakers = allocators.get();
    return speakers.contains(cluster.selfAddress())
        ? DowningRule.Allocator.HERE
        : speakers.isEmpty() ? DowningRule.Allocator.NOWHERE : DowningRule.Allocator.ELSEWHERE;
  }

  private List<DowningRule.MemberView<UniqueAddress>> memberViews(
      CurrentClusterState state, Set<Member> unreachable) {
    var views = new ArrayList<DowningRule.MemberView<UniqueAddress>>();
    var announcing = memberIds.get();
    var unreachableFrom = AkkaInternals.unreachableByObserver(cluster);
    var lostHosts = liveMembers.lostHosts();
    for (Member member : Members.byAge(state)) {
      var address = member.uniqueAddress();
      views.add(
          new DowningRule.MemberView<>(
              address,
              address.equals(cluster.selfUniqueAddress()),
              !unreachable.contains(member),
              lostHosts.contains(Members.host(member)),
              state.seenBy().contains(member.address()),
              stage(member, announcing),
              unreachableFrom.apply(address)));
    }
    return views;
  }

  private static DowningRule.Stage stage(Member member, Set<MemberId> announcing) {
    var status = member.status();
    if (status.equals(MemberStatus.up())) {
      return announcing.isEmpty() || announcing.contains(Members.memberId(member.uniqueAddress()))
          ? DowningRule.Stage.UP
          : DowningRule.Stage.STARTING;
    }
    return status.equals(MemberStatus.down()) || status.equals(MemberStatus.removed())
        ? DowningRule.Stage.DOWN
        : DowningRule.Stage.JOINING_OR_LEAVING;
  }

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }
}
