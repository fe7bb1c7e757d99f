package io.herald.model.api;

import io.herald.model.config.NetworkState;
import java.util.Map;
import java.util.Set;

/**
 * The desired state of the objects that show operators which node announces each Service, and how
 * full each pool is.
 *
 * @param announcements one element for each ServiceL2Status object. All other such objects are
 *     deleted
 * @param bgpAnnouncements one element for each ServiceBGPStatus object. All other such objects are
 *     deleted
 * @param pools the status of each IPAddressPool, by name. Pools that are not listed are left alone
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
      NetworkState network) {}
}
