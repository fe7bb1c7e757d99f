package io.herald.bootstrap.downing;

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
 * Decides which members a speaker removes from its cluster, and when. The caller supplies the time.
 *
 * <p><b>Why.</b> An unreachable member is harmless, and a partition heals by itself if no member
 * was removed. However, no member can join or leave while one is unreachable. So a member is
 * removed only if it blocks another one that is joining, leaving, replacing its previous
 * incarnation, or waiting for its shard from the oldest member.
 *
 * <p>A lost member also cannot retract its report that a live member is unreachable. Only its
 * removal clears that report, so it counts as blocking that member too.
 *
 * <p><b>By whom.</b> Only one speaker decides, so that two sides of a partition do not remove each
 * other: the one whose allocator plans. If none has done so for a while, the oldest reachable
 * speaker of the majority decides; in a tie, the side with the oldest member wins. A minority
 * cannot distinguish a partition from the death of all others. So once a member has been blocked
 * for {@link Timeouts#unreachable()} plus {@link #HEAD_START}, the minority's oldest speaker
 * decides, even if it is not a full member, and the next one after each further timeout. If both
 * sides remove each other, they merge when the partition heals.
 *
 * <p><b>When.</b> A member must be continuously unreachable for {@link Timeouts#unreachable()}, or
 * for {@link Timeouts#silent()} if Herald's independent heartbeats have stopped too. An unreachable
 * member that has seen the latest gossip is alive, and stays. A full member never removes itself,
 * but one that is stuck joining or leaving for an extra {@link #STUCK_TIMEOUT} does, and restarts.
 *
 * <p>After a stall, a process sees all members as unreachable. So all timers restart if two calls
 * are more than {@code stallThreshold} apart.
 *
 * @param <M> identifies one incarnation of a member
 */
public final class DowningRule<M> {
  /**
   * How long a silent member may keep a live one marked unreachable. If only the link between them
   * is down, gossip through a third member shows well within this time that both are alive.
   */
  private static final Duration STALE_REPORT_TIMEOUT = Duration.ofSeconds(10);

  /** A majority acts this much sooner than a minority, so that its cluster survives. */
  private static final Duration HEAD_START = Duration.ofSeconds(15);

  /** This is far longer than joining or leaving takes when nothing blocks it. */
  private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(90);

  /** This many members that were lost and came back show that speakers are slow, and not dead. */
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
   * @param stallThreshold the gap between two calls above which this process counts as stalled
   * @param start the current time on a monotonic clock
   */
  public DowningRule(Timeouts timeouts, Duration stallThreshold, Duration start) {
    this.timeouts = timeouts;
    this.stallThreshold = stallThreshold;
    this.lastCall = start;
  }

  /**
   * How long members must be lost before they are removed.
   *
   * @param unreachable applies if only Akka's failure detector reports them; also how long no
   *     allocator must plan before the majority decides
   * @param silent applies if Herald's heartbeats have stopped too
   */
  public record Timeouts(Duration unreachable, Duration silent) {}

  /** The location of a reachable allocator that plans. */
  public enum Allocator {
    HERE,
    ELSEWHERE,
    NOWHERE
  }

  /** A member's stage in its life cycle. */
  public enum Stage {
    UP,
    /** The member is up but cannot announce yet. */
    STARTING,
    /** The member is joining or leaving, which requires gossip convergence. */
    JOINING_OR_LEAVING,
    /** The member is down, and will be removed once gossip converges. */
    DOWN;

    boolean isMember() {
      return this == UP || this == STARTING;
    }
  }

  /**
   * One member as this speaker sees it.
   *
   * @param id its incarnation
   * @param reachable whether no member has marked it unreachable
   * @param silent whether Herald's heartbeats consider it dead
   * @param seenGossip whether it has the latest gossip, and is therefore alive and connected
   */
  public record MemberView<M>(
      M id,
      boolean self,
      boolean reachable,
      boolean silent,
      boolean seenGossip,
      Stage stage,
      Set<M> markedUnreachable) {
    boolean isLost() {
      return !self && !reachable && !seenGossip && stage != Stage.DOWN;
    }

    boolean isLiveMember() {
      return stage.isMember() && !isLost();
    }

    boolean needsConvergence() {
      return stage == Stage.DOWN || (stage != Stage.UP && !isLost());
    }
  }

  /**
   * Returns the members to remove now, in the given order. Call this often and on every change.
   *
   * @param members all members, the oldest first
   * @param now the current time on the clock of {@code start}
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
    if (hasLasted(selfWaitingSince, timeouts.unreachable().plus(STUCK_TIMEOUT), now)) {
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
    var unreachableTimedOut =
        presentForAtLeast(unreachableSince, unreachable, timeouts.unreachable(), now);
    var silentTimedOut = presentForAtLeast(silentSince, silent, timeouts.silent(), now);
    var reporters = lostReporters(members, overloaded);
    var reportTimedOut = presentForAtLeast(reportingSince, reporters, timeouts.unreachable(), now);
    var reportIsStale = presentForAtLeast(reportingSince, reporters, STALE_REPORT_TIMEOUT, now);
    if (!isDecider(members, allocator, now)) {
      return Set.of();
    }
    unreachable.removeIf(id -> !unreachableTimedOut.contains(id) && !silentTimedOut.contains(id));
    if (!convergenceNeeded) {
      unreachable.removeIf(
          id ->
              !reportTimedOut.contains(id)
                  && !(reportIsStale.contains(id) && silentTimedOut.contains(id)));
    }
    return unreachable;
  }

  /**
   * Returns the lost members that have marked a live member unreachable. While members keep coming
   * back, as after a partition, one that is not silent will retract its report itself.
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
   * Whether several lost members have come back lately. Overload fools both failure detectors at
   * once, and a removed speaker that starts over adds to it.
   */
  private boolean isOverloaded(List<MemberView<M>> members, Duration now) {
    members.stream()
        .filter(m -> !m.isLost() && m.stage() != Stage.DOWN && unreachableSince.containsKey(m.id()))
        .forEach(member -> returnedAt.put(member.id(), now));
    returnedAt.values().removeIf(at -> hasLasted(at, timeouts.unreachable(), now));
    return returnedAt.size() >= OVERLOAD_RETURNS;
  }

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

  /** Returns since when a condition has held continuously, or {@code null} if it does not hold. */
  private static @Nullable Duration since(@Nullable Duration before, boolean holds, Duration now) {
    return !holds ? null : before == null ? now : before;
  }

  private static boolean hasLasted(@Nullable Duration since, Duration minimum, Duration now) {
    return since != null && now.minus(since).compareTo(minimum) >= 0;
  }

  private static <M> boolean leadsMajority(List<MemberView<M>> members) {
    var all = members.stream().filter(member -> member.stage().isMember()).toList();
    var liveMembers = all.stream().filter(MemberView::isLiveMember).toList();
    return !liveMembers.isEmpty()
        && liveMembers.get(0).self()
        && (2 * liveMembers.size() > all.size()
            || (2 * liveMembers.size() == all.size() && all.get(0).isLiveMember()));
  }

  /** Returns the members that have been in the set continuously for long enough. */
  private static <M> Set<M> presentForAtLeast(
      Map<M, Duration> since, Set<M> now, Duration minimum, Duration time) {
    since.keySet().retainAll(now);
    now.forEach(id -> since.putIfAbsent(id, time));
    return now.stream()
        .filter(id -> time.minus(since.get(id)).compareTo(minimum) >= 0)
        .collect(Collectors.toSet());
  }
}
