package io.herald.model.api;

import io.herald.model.config.NetworkState;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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
    Map<ServiceKey, Set<L2Announcement>> announcements,
    Map<ServiceKey, Set<BgpAnnouncement>> bgpAnnouncements,
    Map<String, PoolStatus> pools) {

  public StatusReport {
    announcements = PersistentMap.copyOf(announcements);
    bgpAnnouncements = PersistentMap.copyOf(bgpAnnouncements);
    pools = Map.copyOf(pools);
  }

  /** Creates a report from announcements that are not grouped by Service yet. */
  public StatusReport(
      Set<L2Announcement> layer2, Set<BgpAnnouncement> bgp, Map<String, PoolStatus> pools) {
    this(
        layer2.stream()
            .collect(
                Collectors.groupingBy(L2Announcement::service, Collectors.toUnmodifiableSet())),
        bgp.stream()
            .collect(
                Collectors.groupingBy(BgpAnnouncement::service, Collectors.toUnmodifiableSet())),
        pools);
  }

  /** Returns this report with the pools and the given Services as {@code part} has them. */
  public StatusReport replacing(Set<ServiceKey> services, StatusReport part) {
    return new StatusReport(
        PersistentMap.copyOf(announcements).updated(services, part.announcements::get),
        PersistentMap.copyOf(bgpAnnouncements).updated(services, part.bgpAnnouncements::get),
        part.pools);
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
