package io.herald.bootstrap.downing;

import io.herald.actors.nodes.HeartbeatTrust;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which unreachable members a speaker removes from its Akka cluster, and when. It replaces
 * Akka's split brain resolver, which can remove the survivor of a two-node cluster. It does no I/O,
 * and the caller supplies the time.
 *
 * <p><b>Which members.</b> A member is <i>lost</i> if Akka marks it unreachable and it has not seen
 * the latest gossip. (One that has seen it is alive, and stays.) A lost member is usually harmless,
 * and a network partition heals by itself if no member was removed. So a lost member is removed in
 * only two cases:
 *
 * <ul>
 *   <li>It blocks another member. While any member is unreachable, Akka lets no other one join,
 *       leave or replace its previous process. A new member may also be waiting for Akka Cluster
 *       Sharding to start its announcer, the actor that announces its addresses. The oldest member
 *       assigns the shards, so the wait does not end while that member is lost.
 *   <li>It has marked a live member unreachable. It can no longer retract that mark, so only its
 *       removal clears it.
 * </ul>
 *
 * <p><b>When.</b> The member must have been lost without interruption for {@link
 * Timeouts#unreachable()}. If its UDP heartbeats have stopped too, two independent failure
 * detectors agree, and the much shorter {@link Timeouts#silent()} is enough. If many members are
 * lost, the cause is probably a partition, and each must have been lost for the longer {@link
 * Timeouts#manyLost()}. A process that was paused sees all members as unreachable, so all timers
 * restart if two calls are more than {@code stallThreshold} apart.
 *
 * <p><b>By which speaker.</b> Normally only one speaker decides, so that the two sides of a
 * partition do not remove each other:
 *
 * <ol>
 *   <li>The speaker that runs the active allocator decides.
 *   <li>If no allocator has been active for {@link Timeouts#unreachable()}, the oldest reachable
 *       speaker of the majority decides. In a tie, the side with the oldest member counts as the
 *       majority.
 *   <li>A minority cannot distinguish a partition from the death of all other nodes, so it must not
 *       wait forever. Once a member has been blocked for {@link Timeouts#unreachable()} plus {@link
 *       #HEAD_START}, the minority's oldest speaker decides, even if it is still joining. In case
 *       that speaker is stuck, the next oldest follows after each further {@link
 *       Timeouts#unreachable()}.
 * </ol>
 *
 * <p>If both sides do remove each other, they merge when the partition heals. A full member never
 * removes itself. A speaker that has been stuck joining or leaving for {@link
 * Timeouts#unreachable()} plus {@link #STUCK_TIMEOUT} does remove itself, which ends its actor
 * system. That timeout is also longer while many members are lost.
 *
 * @param <M> identifies a member; a speaker that restarts or rejoins is a different member
 */
public final class DowningRule<M> {
  /**
   * The time after which an unreachable member without UDP heartbeats is removed, if it had marked
   * a live member unreachable. It can no longer retract that mark, so only its removal clears it.
   * If both members are alive and only the link between them is down, gossip through a third member
   * shows that well within this time.
   */
  private static final Duration STALE_REPORT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How much longer the minority side of a partition waits than the majority before it removes
   * unreachable members. The majority thus acts first, and its cluster is the one that survives.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(15);

  /**
   * How long this speaker may remain joining or leaving, in addition to {@link
   * Timeouts#unreachable()}, before it removes itself from the cluster. Both take only seconds when
   * nothing blocks them.
   */
  private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(90);

  /**
   * The cluster counts as overloaded if this many unreachable members have recently become
   * reachable again. That shows that speakers are slow and not dead, so missing UDP heartbeats then
   * do not speed up a member's removal.
   */
  private static final int OVERLOAD_RETURNS = 3;

  private final Timeouts timeouts;
  private final Duration stallThreshold;
  private final Map<M, Duration> unreachableSince = new HashMap<>();
  private final Map<M, Duration> returnedAt = new HashMap<>();
  private final Map<M, Duration> silentSince = new HashMap<>();
  private final Map<M, Duration> reportingSince = new HashMap<>();
  private Duration lastCall;
  private @Nullable Duration noAllocatorSince;
  private @Nullable Duration blockedSince;
  private @Nullable Duration selfWaitingSince;

  /**
   * Creates the rule.
   *
   * @param stallThreshold the gap between two calls of {@link #membersToRemove} above which this
   *     process counts as having been paused, so that all timers restart
   * @param start the current time on a monotonic clock
   */
  public DowningRule(Timeouts timeouts, Duration stallThreshold, Duration start) {
    this.timeouts = timeouts;
    this.stallThreshold = stallThreshold;
    this.lastCall = start;
  }

  /**
   * How long a member must be unreachable before it may be removed from the cluster.
   *
   * @param unreachable the timeout if only Akka's failure detector reports the member. It is also
   *     how long the cluster must be without an active allocator before another speaker decides on
   *     removals
   * @param silent the shorter timeout that applies if the member's UDP heartbeats have stopped too
   */
  public record Timeouts(Duration unreachable, Duration silent) {
    /**
     * Returns how long a member must be unreachable before it is removed, if more than {@link
     * HeartbeatTrust#FEW_MEMBERS} members are unreachable at once. The timeout is longer than
     * usual, because each removed member would have to rejoin and repeat its TLS handshakes with
     * all others. It must not be too long, because no speaker can join in the meantime. With the
     * default settings, it expires well before the other speakers stop answering ARP and NDP on
     * behalf of a speaker that waits to join.
     */
    Duration manyLost() {
      return unreachable.multipliedBy(6);
    }
  }

  /**
   * Where an active allocator runs: on this speaker, on another reachable speaker, or on no speaker
   * that this one can reach.
   */
  public enum Allocator {
    HERE,
    ELSEWHERE,
    NOWHERE
  }

  /** A member's Akka status, reduced to the cases that matter for removing unreachable members. */
  public enum Stage {
    UP,
    /**
     * The member is Up, but has not yet reported that Akka Cluster Sharding has started its
     * announcer, the actor that announces its addresses.
     */
    STARTING,
    /** The member is joining or leaving. Akka completes neither while any member is unreachable. */
    JOINING_OR_LEAVING,
    /**
     * The member has been marked as down, and Akka removes it once all other members have seen
     * that.
     */
    DOWN;

    boolean isMember() {
      return this == UP || this == STARTING;
    }
  }

  /**
   * One cluster member as this speaker sees it.
   *
   * @param id identifies the member; a speaker that restarts or rejoins gets a new ID
   * @param self whether the member is this speaker
   * @param reachable whether the member counts as reachable. It does if no member has marked it
   *     unreachable, or if its UDP heartbeats overrule the mark; see {@link HeartbeatTrust}
   * @param silent whether its UDP heartbeats have stopped
   * @param seenGossip whether it has seen the latest version of Akka's membership gossip, and is
   *     therefore alive and connected
   * @param markedUnreachable the members that this member has marked unreachable
   */
  public record MemberView<M>(
      M id,
      boolean self,
      boolean reachable,
      boolean silent,
      boolean seenGossip,
      Stage stage,
      Set<M> markedUnreachable) {
    /**
     * Returns whether this is another member that is unreachable, has not seen the latest gossip,
     * and has not been marked as down yet.
     */
    boolean isLost() {
      return !self && !reachable && !seenGossip && stage != Stage.DOWN;
    }

    boolean isLiveMember() {
      return stage.isMember() && !isLost();
    }

    /**
     * Returns whether this member is waiting for something that an unreachable member can block: to
     * join, to leave, to be removed, or for Akka Cluster Sharding to start its announcer actor.
     */
    boolean needsConvergence() {
      return stage == Stage.DOWN || (stage != Stage.UP && !isLost());
    }
  }

  /**
   * Returns the members that this speaker must remove now, the oldest first. Call it on every
   * membership change and about once a second, because it also advances the rule's timers.
   *
   * @param members all members, the oldest first
   * @param now the current time, on the same monotonic clock as the constructor's {@code start}
   */
  public Set<M> membersToRemove(List<MemberView<M>> members, Allocator allocator, Duration now) {
    if (now.minus(lastCall).compareTo(stallThreshold) > 0) {
      unreachableSince.clear();
      silentSince.clear();
      reportingSince.clear();
      noAllocatorSince = null;
      blockedSince = null;
      selfWaitingSince = null;
    }
    lastCall = now;
    boolean convergenceNeeded = members.stream().anyMatch(MemberView::needsConvergence);
    var selfWaiting =
        members.stream().filter(m -> m.self() && m.stage() == Stage.JOINING_OR_LEAVING).findAny();
    noAllocatorSince = since(noAllocatorSince, allocator == Allocator.NOWHERE, now);
    boolean blocked = convergenceNeeded && members.stream().anyMatch(MemberView::isLost);
    blockedSince = since(blockedSince, blocked, now);
    selfWaitingSince = since(selfWaitingSince, selfWaiting.isPresent(), now);
    boolean manyLost =
        members.stream().filter(MemberView::isLost).count() > HeartbeatTrust.FEW_MEMBERS;
    Duration timeout = manyLost ? timeouts.manyLost() : timeouts.unreachable();
    if (hasLasted(selfWaitingSince, timeout.plus(STUCK_TIMEOUT), now)) {
      return Set.of(selfWaiting.orElseThrow().id());
    }
    boolean overloaded = isOverloaded(members, now);
    var unreachable = new LinkedHashSet<M>();
    var silent = new LinkedHashSet<M>();
    for (var member : members.stream().filter(MemberView::isLost).toList()) {
      unreachable.add(member.id());
      if (member.silent() && !overloaded) {
        silent.add(member.id());
      }
    }
    var unreachableTimedOut = presentForAtLeast(unreachableSince, unreachable, timeout, now);
    var silentTimedOut =
        presentForAtLeast(silentSince, silent, manyLost ? timeout : timeouts.silent(), now);
    var reporters = lostReporters(members, overloaded);
    var reportTimedOut = presentForAtLeast(reportingSince, reporters, timeouts.unreachable(), now);
    var reportIsStale = presentForAtLeast(reportingSince, reporters, STALE_REPORT_TIMEOUT, now);
    if (!isDecider(members, allocator, now)) {
      return Set.of();
    }
    unreachable.removeIf(id -> !unreachableTimedOut.contains(id) && !silentTimedOut.contains(id));
    if (!convergenceNeeded) {
      // No member is waiting to join or leave, so most unreachable members are harmless. Remove
      // only those that have marked a live member unreachable and can no longer retract that mark.
      unreachable.removeIf(
          id ->
              !reportTimedOut.contains(id)
                  && !(reportIsStale.contains(id) && silentTimedOut.contains(id)));
    }
    return unreachable;
  }

  /**
   * Returns the unreachable members that have marked a live member unreachable, and can no longer
   * retract that mark. While the cluster is {@code overloaded}, as just after a partition, members
   * whose UDP heartbeats still arrive are left out, because they will return and retract the mark
   * themselves.
   */
  private static <M> Set<M> lostReporters(List<MemberView<M>> members, boolean overloaded) {
    var liveIds =
        members.stream()
            .filter(MemberView::isLiveMember)
            .map(MemberView::id)
            .collect(Collectors.toSet());
    return members.stream()
        .filter(m -> m.silent() || !overloaded)
        .filter(m -> m.isLost() && !Collections.disjoint(liveIds, m.markedUnreachable()))
        .map(MemberView::id)
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether several unreachable members have recently become reachable again, which
   * indicates overload. Overload triggers both Akka's failure detector and the UDP heartbeats'
   * timeout. Removing a slow speaker would add to the load, because it would then join again.
   */
  private boolean isOverloaded(List<MemberView<M>> members, Duration now) {
    members.stream()
        .filter(m -> !m.isLost() && m.stage() != Stage.DOWN && unreachableSince.containsKey(m.id()))
        .forEach(member -> returnedAt.put(member.id(), now));
    returnedAt.values().removeIf(at -> hasLasted(at, timeouts.unreachable(), now));
    return returnedAt.size() >= OVERLOAD_RETURNS;
  }

  /**
   * Returns whether this speaker is the one that may remove unreachable members. Normally that is
   * the speaker that runs the active allocator. If no allocator has been active for {@link
   * Timeouts#unreachable()}, it is the oldest live speaker of the majority. Any other speaker may
   * then remove members too, but only after a longer wait that grows with the number of older live
   * speakers.
   */
  private boolean isDecider(List<MemberView<M>> members, Allocator allocator, Duration now) {
    if (!hasLasted(noAllocatorSince, timeouts.unreachable(), now)) {
      return allocator == Allocator.HERE;
    }
    long olderReachable =
        members.stream()
            .takeWhile(member -> !member.self())
            .filter(member -> !member.isLost() && member.stage() != Stage.DOWN)
            .count();
    return leadsMajority(members)
        || hasLasted(
            blockedSince,
            timeouts.unreachable().multipliedBy(olderReachable + 1).plus(HEAD_START),
            now);
  }

  /**
   * Returns the time since which a condition has held without interruption, or {@code null} if it
   * does not hold now. {@code before} is the result of the previous call.
   */
  private static @Nullable Duration since(@Nullable Duration before, boolean holds, Duration now) {
    return !holds ? null : before == null ? now : before;
  }

  private static boolean hasLasted(@Nullable Duration since, Duration minimum, Duration now) {
    return since != null && now.minus(since).compareTo(minimum) >= 0;
  }

  /**
   * Returns whether this speaker is the oldest live full member, and the live members are a
   * majority. Exactly half counts as a majority if it includes the oldest member.
   */
  private static <M> boolean leadsMajority(List<MemberView<M>> members) {
    var all = members.stream().filter(member -> member.stage().isMember()).toList();
    var liveMembers = all.stream().filter(MemberView::isLiveMember).toList();
    return !liveMembers.isEmpty()
        && liveMembers.get(0).self()
        && (2 * liveMembers.size() > all.size()
            || (2 * liveMembers.size() == all.size() && all.get(0).isLiveMember()));
  }

  /**
   * Returns the members that have been in {@code members}, without interruption, for at least
   * {@code minimum}. It also updates {@code since}, which records when each member entered the set.
   */
  private static <M> Set<M> presentForAtLeast(
      Map<M, Duration> since, Set<M> members, Duration minimum, Duration now) {
    since.keySet().retainAll(members);
    members.forEach(id -> since.putIfAbsent(id, now));
    return members.stream()
        .filter(id -> now.minus(since.get(id)).compareTo(minimum) >= 0)
        .collect(Collectors.toSet());
  }
}
