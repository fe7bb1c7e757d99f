package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpFamily;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A BGPAdvertisement, which lets nodes announce the addresses of some pools over BGP.
 *
 * @param localPref the LOCAL_PREF attribute (RFC 4271, section 5.1.5), or 0 if it is not set
 * @param communities the communities of the routes, with aliases replaced by their values
 * @param pools the names of the pools. If this and {@code poolSelectors} are both empty, all pools
 *     are selected
 * @param nodeSelectors selects the nodes that announce the addresses; empty for every node
 * @param peers the names of the peers to announce to; empty for every peer
 * @param serviceSelectors selects the Services whose addresses are announced; empty for every
 *     Service
 * @param asPathPrepend how many more times external neighbors see the node's AS number in the path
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
    List<LabelSelector> serviceSelectors,
    int asPathPrepend) {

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

  /** A field in which two advertisements disagree, although a route can have only one value. */
  public record Difference(String field, long own, long other) {}

  public Optional<Difference> differenceFrom(BgpAdvertisement other) {
    return Stream.of(
            new Difference("localPref", localPref, other.localPref),
            new Difference("asPathPrepend", asPathPrepend, other.asPathPrepend))
        .filter(difference -> difference.own() != difference.other())
        .findFirst();
  }

  /** Returns whether both advertisements go to some peer. One that names no peers goes to all. */
  public boolean sharesPeerWith(BgpAdvertisement other) {
    return peers.isEmpty() || other.peers.isEmpty() || !Collections.disjoint(peers, other.peers);
  }
}
