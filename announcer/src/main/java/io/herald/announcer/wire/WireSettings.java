package io.herald.announcer.wire;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The settings of the {@link Wire}.
 *
 * @param excludedInterfaces an interface is ignored if one of these is found in its name
 * @param promiscuous whether interfaces are put into promiscuous mode
 * @param refreshInterval the mean time between refreshes of an announced address, or zero for none.
 *     Refreshes keep switches from forgetting the port, and find silent hosts with the address
 * @param packetsPerSecond the limit for unsolicited packets, including probes: at least {@value
 *     #MIN_PACKETS_PER_SECOND}, or 0 for no limit
 * @param standIn whether to answer for nodes whose speakers are down
 */
public record WireSettings(
    List<Pattern> excludedInterfaces,
    boolean promiscuous,
    Duration refreshInterval,
    int packetsPerSecond,
    boolean standIn) {

  /** A lower limit would slow down a takeover of three addresses. */
  public static final int MIN_PACKETS_PER_SECOND = 10;
}
