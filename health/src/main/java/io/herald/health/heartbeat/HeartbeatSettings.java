package io.herald.health.heartbeat;

import java.time.Duration;

/**
 * How often to send heartbeats (hellos), and when to consider a peer dead.
 *
 * @param interval the time between hellos to a peer; it grows if a node would send more than {@link
 *     #PACKETS_PER_SECOND}
 * @param deadline the time without a hello until a watched peer's addresses are taken over; at
 *     least {@value #MIN_DEADLINE_INTERVALS} times the longer of both sides' intervals
 * @param stalledDeadline the longer deadline for a paused peer whose node still answers
 */
public record HeartbeatSettings(Duration interval, Duration deadline, Duration stalledDeadline) {

  /** The minimum deadline in intervals, so that four hellos in a row have to be lost. */
  public static final int MIN_DEADLINE_INTERVALS = 5;

  /** The shortest interval that an operator may choose. */
  public static final Duration MIN_INTERVAL = Duration.ofMillis(20);

  /** A longer interval would make a takeover slower than with any other load balancer. */
  public static final Duration MAX_INTERVAL = Duration.ofSeconds(5);

  /** The shortest deadline that an operator may choose. */
  public static final Duration MIN_DEADLINE = Duration.ofMillis(100);

  /** How long to wait for a hello that contradicts an ICMP port-unreachable error. */
  public static final Duration CONFIRM_TIMEOUT = MIN_INTERVAL;

  /** If this node's own tick is later than this, the deadlines of all peers are extended. */
  static final Duration MAX_TICK_DELAY = MIN_DEADLINE;

  /** The hello interval if neither side watches the other. Two clusters meet within this time. */
  static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  /** The most hellos that one node sends to all peers together. */
  static final int PACKETS_PER_SECOND = 1000;

  /**
   * A client's outage after a power failure is about as long as the deadline. A full garbage
   * collection on a busy machine can take a second, but the node keeps forwarding meanwhile, so a
   * stalled process gets a longer deadline.
   */
  public static final HeartbeatSettings DEFAULTS =
      new HeartbeatSettings(Duration.ofMillis(50), Duration.ofMillis(250), Duration.ofMillis(1500));

  /** Returns the interval for a node that exchanges hellos with {@code links} peers. */
  long intervalNanos(int links) {
    return Math.max(interval.toNanos(), links * 1_000_000_000L / PACKETS_PER_SECOND);
  }

  /**
   * Returns the silence after which a peer is suspected. A sixth of the deadline is reserved for
   * the takeover, in which the standby probes the LAN for 20 ms before it announces an address.
   */
  long deadlineNanos(long ownIntervalNanos, long peerIntervalNanos) {
    long silence =
        Math.max(
            deadline.toNanos(),
            MIN_DEADLINE_INTERVALS * Math.max(ownIntervalNanos, peerIntervalNanos));
    return silence - silence / 6;
  }
}
