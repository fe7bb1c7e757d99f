package io.herald.announcer.arpndp;

import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.Set;

/**
 * How thoroughly to probe for another user of an address before claiming it.
 *
 * @param probes the number of probes, at least 1
 * @param interval the time between probes
 * @param lastWait how long to listen after the last one
 * @param unicastTo hosts that probably have the address and are also probed by unicast, because a
 *     switch may answer a broadcast itself (RFC 9161)
 * @param lastResort whether a node that is giving up the address should answer too
 */
public record ProbePlan(
    int probes,
    Duration interval,
    Duration lastWait,
    Set<MacAddress> unicastTo,
    boolean lastResort) {

  /** Takes 150 ms. It is used for a new address, and after this process has started. */
  public static final ProbePlan FIRST_CLAIM =
      new ProbePlan(2, Duration.ofMillis(100), Duration.ofMillis(50));

  /** Takes 20 ms, since a takeover is urgent. Replies normally arrive within 15 ms. */
  public static final ProbePlan TAKEOVER = new ProbePlan(1, Duration.ZERO, Duration.ofMillis(20));

  /**
   * Takes 300 ms, for a takeover from an owner that was alive a moment ago. A standby may probe
   * twice a second for minutes, and one late or lost reply must not cut every connection.
   */
  public static final ProbePlan RECHECK =
      new ProbePlan(3, Duration.ofMillis(100), Duration.ofMillis(100));

  /** Takes 400 ms, so that a node that can carry the traffic better takes over first. */
  public static final ProbePlan LAST_RESORT =
      new ProbePlan(3, Duration.ofMillis(150), Duration.ofMillis(100), Set.of(), true);

  public ProbePlan(int probes, Duration interval, Duration lastWait) {
    this(probes, interval, lastWait, Set.of(), false);
  }

  public ProbePlan {
    unicastTo = Set.copyOf(unicastTo);
    if (probes < 1 || interval.isNegative() || lastWait.isNegative()) {
      throw new IllegalArgumentException("a probe plan needs a probe and no negative times");
    }
  }

  public ProbePlan withUnicastTo(Set<MacAddress> hosts) {
    return new ProbePlan(probes, interval, lastWait, hosts, lastResort);
  }
}
