package io.herald.actors.nodes;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides when a cluster member's UDP heartbeats overrule Akka's failure detector. Thread-safe.
 *
 * <p>Akka's own heartbeats need TLS connections, and thousands of those must be opened when a
 * network partition heals. Until then, Akka would mark nearly every member as unreachable, and
 * reacting to that would delay the handshakes further. Herald's UDP heartbeats need no connection,
 * and resume at once.
 *
 * <p>UDP heartbeats overrule Akka only for a grace period, because they also arrive from a member
 * whose TCP port is blocked or whose actors are stuck. The period is longer after many members have
 * returned together.
 */
public final class HeartbeatTrust {
  /**
   * How long a UDP heartbeat shows that its sender is alive. The time spans several heartbeats,
   * even between members that exchange them at the slowest rate.
   */
  public static final Duration RECENT = Duration.ofSeconds(8);

  /**
   * How long a member's UDP heartbeats normally keep it from counting as unreachable while Akka's
   * heartbeats are missing. It gives a slow member time for its TLS handshakes.
   */
  public static final Duration GRACE = Duration.ofSeconds(15);

  /**
   * Replaces {@link #GRACE}, the time for which UDP heartbeats overrule Akka's failure detector,
   * after more than {@link #FEW_MEMBERS} members have joined or returned. Their many TLS handshakes
   * take longer.
   */
  public static final Duration LONG_GRACE = Duration.ofMinutes(2);

  /**
   * If more than this many members are lost or return together, Herald assumes a network partition
   * instead of failures of individual nodes.
   */
  public static final int FEW_MEMBERS = 3;

  /**
   * The arrival times of the first and the latest UDP heartbeat in a member's current uninterrupted
   * series.
   */
  private record Arrivals(long first, long latest) {}

  private final LongSupplier nanoTime;
  private final Map<IpAddress, Arrivals> members = new ConcurrentHashMap<>();

  /** When this speaker first saw the current mark of each member that Akka lists as unreachable. */
  private final Map<IpAddress, Long> markedAt = new ConcurrentHashMap<>();

  public HeartbeatTrust(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a heartbeat from a member of this speaker's cluster that is not leaving it. */
  public void recordHeartbeat(IpAddress member) {
    long now = nanoTime.getAsLong();
    Arrivals before = members.get(member);
    members.put(
        member, new Arrivals(before != null && isRecent(before, now) ? before.first() : now, now));
  }

  /**
   * Forgets a member's UDP heartbeats, so that they no longer overrule Akka's failure detector.
   * Call this method when the member's process or node is gone, or when it leaves this cluster.
   */
  public void revoke(IpAddress member) {
    members.remove(member);
  }

  /**
   * Returns whether this speaker should not mark a member as unreachable although Akka's heartbeats
   * from it are overdue, because its UDP heartbeats still arrive. That holds for a grace period,
   * which starts at {@code overdueSince} or when the UDP heartbeats resumed, whichever is later.
   *
   * @param overdueSince when Akka's heartbeats became overdue
   */
  public boolean excusesSilence(IpAddress member, long overdueSince) {
    long now = nanoTime.getAsLong();
    Arrivals arrivals = members.get(member);
    return arrivals != null
        && isRecent(arrivals, now)
        && Math.min(now - overdueSince, now - arrivals.first()) < grace(now);
  }

  /**
   * Returns whether a member whose UDP heartbeats arrive counts as reachable, although another
   * member has marked it as unreachable in Akka. That holds for a grace period after any member has
   * returned from a partition, because a returning member still gossips the marks that it made
   * while it was cut off. Each mark is overruled for only one grace period, however often other
   * members return.
   */
  public boolean overrulesMark(IpAddress member) {
    long now = nanoTime.getAsLong();
    return excusesSilence(member, markedAt.computeIfAbsent(member, unused -> now))
        && returnedWithin(grace(now), now) > 0;
  }

  /**
   * Forgets the unreachable marks of the members that are not in {@code marked}, so that a later
   * mark gets a grace period of its own.
   */
  public void retainMarks(Set<IpAddress> marked) {
    markedAt.keySet().retainAll(marked);
  }

  /** Returns whether a UDP heartbeat of the member has arrived within {@link #RECENT}. */
  public boolean hasRecentHeartbeat(IpAddress member) {
    Arrivals arrivals = members.get(member);
    return arrivals != null && isRecent(arrivals, nanoTime.getAsLong());
  }

  private long grace(long now) {
    return (returnedWithin(LONG_GRACE.toNanos(), now) > FEW_MEMBERS ? LONG_GRACE : GRACE).toNanos();
  }

  private long returnedWithin(long nanos, long now) {
    return members.values().stream().filter(each -> now - each.first() < nanos).count();
  }

  private static boolean isRecent(Arrivals arrivals, long now) {
    return now - arrivals.latest() < RECENT.toNanos();
  }
}
