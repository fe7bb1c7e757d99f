package io.herald.announcer.arpndp;

import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.Set;

/**
 * The number and timing of the ARP or NDP probes with which a node tests whether another host uses
 * an address, before it announces that address.
 *
 * @param probes the number of probes, at least 1
 * @param lastWait how long to wait for a reply after the last probe
 * @param unicastTo the hosts that probably have the address. They are also probed by unicast,
 *     because a switch may answer a broadcast itself instead of forwarding it (RFC 9161)
 * @param lastResort whether the probes are marked so that even a speaker that is giving the address
 *     up answers them; such a speaker ignores unmarked probes from other speakers
 * @param economy how the probes may save ARP packets
 */
public record ProbePlan(
    int probes,
    Duration interval,
    Duration lastWait,
    Set<MacAddress> unicastTo,
    boolean lastResort,
    Economy economy) {

  /** The ways in which probes make room for announcements within the ARP limit of switches. */
  public enum Economy {
    /** Every probe is sent. */
    NONE,
    /** The first probe waits if the limit is reached, and the others are then left out. */
    UNHURRIED,
    /**
     * The probes test whether the hosts in {@code unicastTo} are gone, so those for one address
     * serve for the hosts' other addresses too, as long as nobody replies.
     */
    SHARED
  }

  /**
   * Two probes in 150 ms. An owner uses them before it first announces an address, because either
   * the address is new or the speaker has just started.
   */
  public static final ProbePlan FIRST_CLAIM =
      new ProbePlan(2, Duration.ofMillis(100), Duration.ofMillis(50)).with(Economy.UNHURRIED);

  /**
   * One probe with a wait of 20 ms, which a standby uses before a takeover. The wait is short
   * because it prolongs the outage, and replies normally arrive within 15 ms.
   */
  public static final ProbePlan TAKEOVER = new ProbePlan(1, Duration.ZERO, Duration.ofMillis(20));

  /**
   * Three probes in 300 ms, which a standby uses if the owner sends no heartbeats but was alive a
   * moment ago, for example because it answered an earlier probe. The standby may probe twice a
   * second for minutes, and a single late or lost reply must not cause a takeover that breaks every
   * connection.
   */
  public static final ProbePlan RECHECK =
      new ProbePlan(3, Duration.ofMillis(100), Duration.ofMillis(100));

  /**
   * Three probes in 400 ms, for a standby that lacks something that another candidate has, such as
   * a default route. The long duration lets the better candidate take over first. The probes are
   * marked so that even an owner that is giving the address up answers them, and keeps the address.
   */
  public static final ProbePlan LAST_RESORT =
      new ProbePlan(
          3, Duration.ofMillis(150), Duration.ofMillis(100), Set.of(), true, Economy.NONE);

  public ProbePlan(int probes, Duration interval, Duration lastWait) {
    this(probes, interval, lastWait, Set.of(), false, Economy.NONE);
  }

  public ProbePlan {
    unicastTo = Set.copyOf(unicastTo);
    if (probes < 1 || interval.isNegative() || lastWait.isNegative()) {
      throw new IllegalArgumentException("a probe plan needs a probe and no negative times");
    }
  }

  public ProbePlan withUnicastTo(Set<MacAddress> hosts) {
    return new ProbePlan(probes, interval, lastWait, hosts, lastResort, economy);
  }

  public ProbePlan with(Economy other) {
    return new ProbePlan(probes, interval, lastWait, unicastTo, lastResort, other);
  }

  /** Returns the time from the first probe to the result, if no host replies. */
  Duration duration() {
    return interval.multipliedBy(probes - 1L).plus(lastWait);
  }
}
