package io.herald.health.heartbeat;

import java.time.Duration;

/**
 * The settings that say how often to send heartbeats, and when to consider a peer dead.
 *
 * @param interval the time between two heartbeats to a peer. It is stretched if a node would
 *     otherwise send more than {@link #PACKETS_PER_SECOND}
 * @param deadline the time from a watched peer's last heartbeat until its addresses are taken over.
 *     It is at least {@value #MIN_DEADLINE_INTERVALS} times the longer of both sides' intervals
 * @param stalledDeadline the longer deadline for a peer whose process is paused while its node
 *     still accepts TCP connections
 */
public record HeartbeatSettings(Duration interval, Duration deadline, Duration stalledDeadline) {

  /**
   * The minimum deadline, in heartbeat intervals. Four heartbeats in a row then have to be lost
   * before a peer is suspected.
   */
  public static final int MIN_DEADLINE_INTERVALS = 5;

  public static final Duration MIN_INTERVAL = Duration.ofMillis(20);

  /**
   * The longest heartbeat interval that an operator may choose. A longer one would make a takeover
   * slower than with any other load balancer.
   */
  public static final Duration MAX_INTERVAL = Duration.ofSeconds(5);

  public static final Duration MIN_DEADLINE = Duration.ofMillis(100);

  /**
   * How long to wait for a heartbeat after an ICMP port-unreachable error, before the peer is
   * suspected. ICMP is not authenticated, so the peer gets this chance to show that it runs.
   */
  public static final Duration CONFIRM_TIMEOUT = MIN_INTERVAL;

  /**
   * If the heartbeat timer fires more than this much too late, this process counts as having been
   * paused, and the deadlines of all peers are extended.
   */
  static final Duration MAX_TICK_DELAY = MIN_DEADLINE;

  /**
   * The interval of heartbeats between two speakers if neither watches the other. These slow
   * heartbeats let two separate clusters on one network find each other within this time.
   */
  static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  /**
   * The most heartbeats that one node sends per second to all peers together. With more peers, the
   * interval is stretched.
   */
  static final int PACKETS_PER_SECOND = 1000;

  /**
   * The default heartbeat interval and deadlines. After a power failure, clients see an outage
   * about as long as {@link #deadline}. A paused process gets the longer {@link #stalledDeadline}
   * because a full garbage collection on a busy machine can take a second, during which the node
   * keeps forwarding.
   */
  public static final HeartbeatSettings DEFAULTS =
      new HeartbeatSettings(Duration.ofMillis(50), Duration.ofMillis(250), Duration.ofMillis(1500));

  /**
   * Returns the heartbeat interval for a node that sends to {@code links} peers in every interval.
   * It is the configured one unless that would exceed {@link #PACKETS_PER_SECOND}.
   */
  long intervalNanos(int links) {
    return Math.max(interval.toNanos(), links * 1_000_000_000L / PACKETS_PER_SECOND);
  }

  /**
   * Returns how long a peer may send no heartbeat before it is suspected, which is five sixths of
   * the deadline. The rest is reserved for the takeover, in which the next node first probes
   * whether the address is still in use ({@code ProbePlan.TAKEOVER}).
   */
  long deadlineNanos(long ownIntervalNanos, long peerIntervalNanos) {
    long silence =
        Math.max(
            deadline.toNanos(),
            MIN_DEADLINE_INTERVALS * Math.max(ownIntervalNanos, peerIntervalNanos));
    return silence - silence / 6;
  }
}
