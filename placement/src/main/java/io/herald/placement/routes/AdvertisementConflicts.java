package io.herald.placement.routes;

import io.herald.model.config.BgpAdvertisement;
import io.herald.model.net.IpFamily;
import java.util.List;
import java.util.Optional;

/**
 * Finds BGPAdvertisements that would send one neighbor different values of {@code localPref} or
 * {@code asPathPrepend} for the same prefix. Most such conflicts are rejected when the
 * configuration is validated. Those between advertisements with {@code serviceSelectors} depend on
 * a Service's labels, and can only be found here.
 */
final class AdvertisementConflicts {
  private AdvertisementConflicts() {}

  /**
   * Returns a description of the first two advertisements that disagree for the same prefix length
   * and a common peer, or empty if there are none. The given advertisements must all apply to the
   * same node and Service.
   */
  static Optional<String> among(List<BgpAdvertisement> advertisements, IpFamily family) {
    for (int i = 1; i < advertisements.size(); i++) {
      BgpAdvertisement later = advertisements.get(i);
      for (BgpAdvertisement earlier : advertisements.subList(0, i)) {
        if (contradict(earlier, later, family)) {
          return earlier
              .differenceFrom(later)
              .map(
                  difference ->
                      "BGPAdvertisement %s has %s %d and %s has %d, for the same prefix and peers"
                          .formatted(
                              earlier.name(),
                              difference.field(),
                              difference.own(),
                              later.name(),
                              difference.other()));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean contradict(BgpAdvertisement a, BgpAdvertisement b, IpFamily family) {
    return a.differenceFrom(b).isPresent()
        && a.aggregationLength(family) == b.aggregationLength(family)
        && a.sharesPeerWith(b);
  }
}
