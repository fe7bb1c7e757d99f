package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of the packet I/O ({@link Wire}).
 *
 * @param excludedInterfaces an interface is ignored if one of these patterns is found in its name
 * @param refreshInterval the mean interval at which the announcement of an address is repeated, or
 *     zero for never. The repeats keep the node's entry in the switches' MAC tables from expiring,
 *     and detect other hosts that use the address without announcing it
 * @param packetsPerSecond the limit for unsolicited ARP and NDP packets, including probes: at least
 *     {@value #MIN_PACKETS_PER_SECOND}, or 0 to limit only the ARP of a few addresses
 * @param standIn whether to answer ARP and NDP for nodes whose speaker is down
 * @param nodeAddress the node's own IP address, whose use by another host is reported
 */
public record WireSettings(
    List<Pattern> excludedInterfaces,
    boolean promiscuous,
    Duration refreshInterval,
    int packetsPerSecond,
    boolean standIn,
    Optional<IpAddress> nodeAddress) {

  /**
   * The lowest limit for unsolicited ARP and NDP packets per second that may be configured. A lower
   * one would delay the probes and first announcements even in a takeover of only three addresses.
   */
  public static final int MIN_PACKETS_PER_SECOND = 10;
}
