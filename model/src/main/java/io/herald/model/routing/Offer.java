package io.herald.model.routing;

import io.herald.model.config.BgpCommunity;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One way of announcing an address over BGP: the route's attributes, the nodes that announce it,
 * and the peers that receive it. It does not name the address, so that thousands of addresses can
 * share one instance.
 *
 * @param prefixLength the length to which the address is aggregated, such as 32 for an IPv4 host
 *     route
 * @param localPref the LOCAL_PREF attribute for internal neighbors, or 0 if it is not set
 * @param peers the names of the peers to announce to; empty for all peers of each node
 * @param asPathPrepend how many more times external neighbors see the node's AS number in the path
 */
public record Offer(
    int prefixLength,
    long localPref,
    Set<BgpCommunity> communities,
    Set<String> peers,
    SortedSet<String> nodes,
    int asPathPrepend) {

  public Offer {
    communities = Set.copyOf(communities);
    peers = Set.copyOf(peers);
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }
}
