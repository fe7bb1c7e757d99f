package io.herald.model.api;

import io.herald.model.config.NetworkState;
import java.util.Map;
import java.util.Set;

/**
 * The desired state of the status objects in Herald's namespace.
 *
 * @param announcements one for each ServiceL2Status; any other is deleted
 * @param bgpAnnouncements one for each ServiceBGPStatus; any other is deleted
 * @param pools the status of IPAddressPools, by name; those not listed are left alone
 */
public record StatusReport(
    Set<L2Announcement> announcements,
    Set<BgpAnnouncement> bgpAnnouncements,
    Map<String, PoolStatus> pools) {

  public StatusReport {
    announcements = Set.copyOf(announcements);
    bgpAnnouncements = Set.copyOf(bgpAnnouncements);
    pools = Map.copyOf(pools);
  }

  /**
   * The {@code status} of an IPAddressPool. An address that several Services share counts once.
   * Numbers that exceed a {@code long} are {@link Long#MAX_VALUE}.
   */
  public record PoolStatus(
      long assignedIpv4,
      long assignedIpv6,
      long availableIpv4,
      long availableIpv6,
      NetworkState network) {

    /** Creates the status of a pool with fixed ranges. */
    public PoolStatus(
        long assignedIpv4, long assignedIpv6, long availableIpv4, long availableIpv6) {
      this(assignedIpv4, assignedIpv6, availableIpv4, availableIpv6, NetworkState.NONE);
    }
  }
}
