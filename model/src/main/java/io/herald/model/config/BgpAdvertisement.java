package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpFamily;
import java.util.List;
import java.util.Set;

/**
 * Lets nodes announce the addresses of pools over BGP.
 *
 * @param localPref LOCAL_PREF (RFC 4271, section 5.1.5); 0 leaves it to the neighbor
 * @param communities with aliases resolved
 * @param pools names of pools; if {@code poolSelectors} is empty too, every pool
 * @param nodeSelectors the nodes that announce; empty for every node
 * @param peers names of the peers to announce to; empty for every peer
 * @param serviceSelectors the Services it is for; empty for every Service
 */
public record BgpAdvertisement(
    String name,
    int aggregationLength,
    int aggregationLengthV6,
    long localPref,
    Set<BgpCommunity> communities,
    Set<String> pools,
    List<LabelSelector> poolSelectors,
    List<LabelSelector> nodeSelectors,
    Set<String> peers,
    List<LabelSelector> serviceSelectors) {

  public BgpAdvertisement {
    communities = Set.copyOf(communities);
    pools = Set.copyOf(pools);
    poolSelectors = List.copyOf(poolSelectors);
    nodeSelectors = List.copyOf(nodeSelectors);
    peers = Set.copyOf(peers);
    serviceSelectors = List.copyOf(serviceSelectors);
  }

  public boolean covers(AddressPool pool) {
    return pool.isSelectedBy(pools, poolSelectors);
  }

  public int aggregationLength(IpFamily family) {
    return family == IpFamily.IPV4 ? aggregationLength : aggregationLengthV6;
  }
}
