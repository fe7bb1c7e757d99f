package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides when a cluster member's UDP heartbeats overrule Akka's failure detector. Thread-safe.
 *
 * <p>Akka's heartbeats need TLS connections, and a healed partition needs thousands of new ones.
 * Until they exist, Akka would mark nearly every member as unreachable, and the reactions to those
 * marks would delay the handshakes further. UDP heartbeats need no connection, and return at once.
 *
 * <p>They count only for a grace period, because they also arrive from a member whose TCP port is
 * blocked or whose actors are stuck. The period is long only while many connections are being made.
 */
public final class HeartbeatTrust {
  /**
   * How long a heartbeat counts. It spans several of the slow heartbeats between any two members.
   */
  public static final Duration RECENT = Duration.ofSeconds(8);

  /** The usual grace period, which covers a slow member's handshakes. */
  public static final Duration GRACE = Duration.ofSeconds(15);

  /** The grace period after more than {@link #FEW_MEMBERS} members have joined or returned. */
  public static final Duration LONG_GRACE = Duration.ofMinutes(2);

  /**
   * If more than this many members are lost or return together, Herald assumes a network partition
   * instead of failures of individual nodes.
   */
  public static final int FEW_MEMBERS = 3;

  /** The first and the latest of a member's uninterrupted heartbeats. */
  private record Arrivals(long first, long latest) {}

  private final LongSupplier nanoTime;
  private final Map<IpAddress, Arrivals> members = new ConcurrentHashMap<>();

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

  /** Records that a member's process or node is gone, or that it is leaving this cluster. */
  public void revoke(IpAddress member) {
    members.remove(member);
  }

  /**
   * Returns whether this speaker leaves a member unmarked although Akka's heartbeats from it are
   * overdue. The grace period begins at that moment, or when its UDP heartbeats resumed if that was
   * later.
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
   * Returns whether a member counts as reachable although another member has marked it. That holds
   * for a grace period after any member has returned, because the gossip of a returning member
   * brings the marks that it made while it was cut off.
   */
  public boolean overrulesMark(IpAddress member) {
    long now = nanoTime.getAsLong();
    Arrivals arrivals = members.get(member);
    return arrivals != null && isRecent(arrivals, now) && returnedWithin(grace(now), now) > 0;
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
