package io.herald.announcer.wire;

import io.herald.actors.net.MacAddress;
import java.time.Duration;
import java.util.Set;

/**
 * How hard to look for another user of an address before claiming it.
 *
 * @param probes how many probes are sent, at least 1
 * @param interval the time from one to the next
 * @param lastWait how long to listen after the last one
 * @param alone stations that probably have the address and are asked alone as well: a switch may
 *     answer a question to everybody itself (RFC 9161)
 * @param lastResort whether a node that is giving the address away is to answer as well
 */
public record ProbePlan(
    int probes, Duration interval, Duration lastWait, Set<MacAddress> alone, boolean lastResort) {

  /**
   * Before an address is announced for the first time, or after this process has started: 150 ms.
   */
  public static final ProbePlan FIRST_CLAIM =
      new ProbePlan(2, Duration.ofMillis(100), Duration.ofMillis(50));

  /** On takeover, where every millisecond is outage: answers came within 15 ms at worst. */
  public static final ProbePlan TAKEOVER = new ProbePlan(1, Duration.ZERO, Duration.ofMillis(20));

  /**
   * On takeover from an owner that showed life a moment ago: 300 ms. A standby may ask twice a
   * second for minutes, and one late or lost answer must not cut every connection.
   */
  public static final ProbePlan SECOND_LOOK =
      new ProbePlan(3, Duration.ofMillis(100), Duration.ofMillis(100));

  /** For a node that cannot carry the traffic well: 400 ms, in which a better one takes over. */
  public static final ProbePlan LAST_RESORT =
      new ProbePlan(3, Duration.ofMillis(150), Duration.ofMillis(100), Set.of(), true);

  /** Asks nobody alone. */
  public ProbePlan(int probes, Duration interval, Duration lastWait) {
    this(probes, interval, lastWait, Set.of(), false);
  }

  /** Checks the number of probes. */
  public ProbePlan {
    alone = Set.copyOf(alone);
    if (probes < 1 || interval.isNegative() || lastWait.isNegative()) {
      throw new IllegalArgumentException("a probe plan needs a probe and no negative times");
    }
  }

  /** The same plan, which asks these stations alone as well. */
  public ProbePlan asking(Set<MacAddress> stations) {
    return new ProbePlan(probes, interval, lastWait, stations, lastResort);
  }
}
