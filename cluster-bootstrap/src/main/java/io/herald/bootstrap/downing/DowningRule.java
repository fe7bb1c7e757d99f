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
 * Which members a speaker removes from its cluster, and when. Pure: time comes in as an argument.
 *
 * <p><b>Why.</b> A member out of reach does no harm, and a cut that heals needs nothing when nobody
 * was removed. But a cluster lets nobody join or leave while a member is out of reach. So one is
 * removed only when it is in somebody's way: of one that joins or leaves, of one whose last process
 * is still a member, or of one that has joined and cannot announce yet, since the oldest member,
 * which would give it its work, may be the lost one.
 *
 * <p>Nor can a lost member take back that it has called a living one unreachable, which would count
 * as out of sight for ever. Its word goes only with itself, so it is in that one's way as well.
 *
 * <p><b>By whom.</b> By one speaker alone, or both sides of a cut could remove each other: the one
 * whose allocator holds the Lease. Where nobody's has for a while, without an API server above all,
 * by the oldest speaker in reach of the larger part; of equal parts the one with the oldest of all
 * counts as the larger. A smaller part cannot tell a cut from the death of all others, so it does
 * not wait for ever: once somebody has waited for {@link Timeouts#unreachable()} plus {@link
 * #HEAD_START}, its oldest speaker decides, full member or not, and after each further timeout the
 * next one too. If both sides of a cut remove each other in this way, they merge when it heals.
 *
 * <p><b>When.</b> After {@link Timeouts#unreachable()} without a break, or {@link
 * Timeouts#silent()} if the hello holds it to be dead as well: two detectors that share neither
 * threads nor sockets agree. A member that somebody calls unreachable, but which has nevertheless
 * seen the newest gossip, is alive and only badly connected: it stays, whatever is reported of it.
 * A full member never removes itself. A speaker that has been on its way in or out for {@link
 * #GIVE_UP} longer than any of this takes does, whatever the cause, and starts over.
 *
 * <p>A process that did not run for a while (paused, starved, swapped) sees everybody unreachable
 * when it wakes. So when two looks lie further apart than {@code lateAfter}, all waiting starts
 * again: only what was watched counts.
 *
 * @param <M> identifies one incarnation of a member
 */
public final class DowningRule<M> {
  /**
   * How long a silent member's word against a living one stands, at most. Where only the link
   * between the two is cut, gossip through a third shows well within this time that both live.
   */
  private static final Duration LAST_WORD = Duration.ofSeconds(10);

  /** A larger part that is only cut off acts this much sooner, so that its cluster survives. */
  private static final Duration HEAD_START = Duration.ofSeconds(15);

  /** Far more than joining or leaving takes when nobody is in the way. */
  private static final Duration GIVE_UP = Duration.ofSeconds(90);

  private final Timeouts timeouts;
  private final Duration lateAfter;
  private final Map<M, Duration> unreachableSince = new HashMap<>();
  private final Map<M, Duration> silentSince = new HashMap<>();
  private final Map<M, Duration> accusingSince = new HashMap<>();
  private Duration lastLook;
  private @Nullable Duration nobodyAllocatesSince;
  private @Nullable Duration blockedSince;
  private @Nullable Duration selfWaitsSince;

  /**
   * @param timeouts how long a member must be unreachable before it is removed
   * @param lateAfter time between two looks from which on this process counts as having stalled
   * @param start the present, on a clock that never goes back
   */
  public DowningRule(Timeouts timeouts, Duration lateAfter, Duration start) {
    this.timeouts = timeouts;
    this.lateAfter = lateAfter;
    this.lastLook = start;
  }

  /**
   * How long members must be lost before they are removed.
   *
   * @param unreachable by the word of the cluster's own failure detector alone; also how long
   *     nobody must have allocated before the larger part decides
   * @param silent when the hello holds them to be dead, too
   */
  public record Timeouts(Duration unreachable, Duration silent) {}

  /** Where an allocator in reach holds the Lease. */
  public enum Allocator {
    HERE,
    ELSEWHERE,
    NOWHERE
  }

  /** How far a member has come. */
  public enum Stage {
    UP,
    /** A member that can announce nothing yet. */
    STARTS,
    /** On its way in or out, for which the cluster has to agree. */
    WAITS,
    /** To be removed, as soon as the cluster agrees. */
    GONE;

    boolean isMember() {
      return this == UP || this == STARTS;
    }
  }

  /**
   * One member as this speaker sees it.
   *
   * @param id its incarnation
   * @param reachable whether nobody in the cluster calls it unreachable
   * @param silent whether the hello considers it dead
   * @param seenGossip whether it has the newest gossip, so is alive and connected
   * @param accuses the members that it calls unreachable
   */
  public record Seen<M>(
      M id,
      boolean self,
      boolean reachable,
      boolean silent,
      boolean seenGossip,
      Stage stage,
      Set<M> accuses) {
    boolean lost() {
      return !self && !reachable && !seenGossip && stage != Stage.GONE;
    }

    boolean takesPart() {
      return stage.isMember() && !lost();
    }

    boolean waits() {
      return stage == Stage.GONE || (stage != Stage.UP && !lost());
    }
  }

  /**
   * Looks at the membership; to be called often, and on every change.
   *
   * @param members the oldest first
   * @param now the present, on the clock of {@code start}
   * @return the members to remove now, in the order given; often empty
   */
  public Set<M> look(List<Seen<M>> members, Allocator allocator, Duration now) {
    if (now.minus(lastLook).compareTo(lateAfter) > 0) {
      unreachableSince.clear();
      silentSince.clear();
      accusingSince.clear();
      nobodyAllocatesSince = null;
      blockedSince = null;
      selfWaitsSince = null;
    }
    lastLook = now;
    boolean somebodyWaits = members.stream().anyMatch(Seen::waits);
    var selfWaiting = members.stream().filter(m -> m.self() && m.stage() == Stage.WAITS).findAny();
    nobodyAllocatesSince = since(nobodyAllocatesSince, allocator == Allocator.NOWHERE, now);
    blockedSince = since(blockedSince, somebodyWaits && members.stream().anyMatch(Seen::lost), now);
    selfWaitsSince = since(selfWaitsSince, selfWaiting.isPresent(), now);
    if (hasLasted(selfWaitsSince, timeouts.unreachable().plus(GIVE_UP), now)) {
      return Set.of(selfWaiting.orElseThrow().id());
    }
    var unreachable = new LinkedHashSet<M>();
    var silent = new LinkedHashSet<M>();
    for (var member : members.stream().filter(Seen::lost).toList()) {
      unreachable.add(member.id());
      if (member.silent()) {
        silent.add(member.id());
      }
    }
    var byTheCluster = lasting(unreachableSince, unreachable, timeouts.unreachable(), now);
    var byBoth = lasting(silentSince, silent, timeouts.silent(), now);
    var accusing = accusing(members);
    var forLong = lasting(accusingSince, accusing, timeouts.unreachable(), now);
    var forAWhile = lasting(accusingSince, accusing, LAST_WORD, now);
    if (!decides(members, allocator, now)) {
      return Set.of();
    }
    unreachable.removeIf(id -> !byTheCluster.contains(id) && !byBoth.contains(id));
    if (!somebodyWaits) {
      unreachable.removeIf(
          id -> !forLong.contains(id) && !(forAWhile.contains(id) && byBoth.contains(id)));
    }
    return unreachable;
  }

  /** The lost members that call one unreachable which is not lost. */
  private static <M> Set<M> accusing(List<Seen<M>> members) {
    var living = members.stream().filter(Seen::takesPart).map(Seen::id).collect(Collectors.toSet());
    return members.stream()
        .filter(member -> member.lost() && !Collections.disjoint(living, member.accuses()))
        .map(Seen::id)
        .collect(Collectors.toSet());
  }

  private boolean decides(List<Seen<M>> members, Allocator allocator, Duration now) {
    if (!hasLasted(nobodyAllocatesSince, timeouts.unreachable(), now)) {
      return allocator == Allocator.HERE;
    }
    long olderInReach =
        members.stream()
            .takeWhile(member -> !member.self())
            .filter(member -> !member.lost() && member.stage() != Stage.GONE)
            .count();
    return leadsLargerPart(members)
        || hasLasted(
            blockedSince,
            timeouts.unreachable().multipliedBy(olderInReach + 1).plus(HEAD_START),
            now);
  }

  /** Since when a condition has held without a break; {@code null} if it does not hold. */
  private static @Nullable Duration since(@Nullable Duration before, boolean holds, Duration now) {
    return !holds ? null : before == null ? now : before;
  }

  private static boolean hasLasted(@Nullable Duration since, Duration enough, Duration now) {
    return since != null && now.minus(since).compareTo(enough) >= 0;
  }

  private static <M> boolean leadsLargerPart(List<Seen<M>> members) {
    var all = members.stream().filter(member -> member.stage().isMember()).toList();
    var here = all.stream().filter(Seen::takesPart).toList();
    return !here.isEmpty()
        && here.get(0).self()
        && (2 * here.size() > all.size()
            || (2 * here.size() == all.size() && all.get(0).takesPart()));
  }

  /** Those that have been in the set without a break for long enough. */
  private static <M> Set<M> lasting(
      Map<M, Duration> since, Set<M> now, Duration enough, Duration time) {
    since.keySet().retainAll(now);
    now.forEach(id -> since.putIfAbsent(id, time));
    return now.stream()
        .filter(id -> time.minus(since.get(id)).compareTo(enough) >= 0)
        .collect(Collectors.toSet());
  }
}
