package io.herald.model.routing;

import io.herald.model.config.BgpCommunity;
import io.herald.model.net.Cidr;
import java.util.Set;

/**
 * A BGP route that a node announces.
 *
 * @param prefix the destination network, whose host bits are zero
 * @param localPref the LOCAL_PREF attribute for internal neighbors, or 0 if it is not set
 * @param peers the names of the peers to announce to; never empty
 * @param asPathPrepend how many more times external neighbors see the node's AS number in the path
 */
public record Route(
    Cidr prefix,
    long localPref,
    Set<BgpCommunity> communities,
    Set<String> peers,
    int asPathPrepend) {

  public Route {
    communities = Set.copyOf(communities);
    peers = Set.copyOf(peers);
  }
}
