package io.herald.model.routing;

import io.herald.model.config.BgpCommunity;
import io.herald.model.net.Cidr;
import java.util.Set;

/**
 * A prefix that a node announces.
 *
 * @param prefix the network, host bits zero
 * @param localPref LOCAL_PREF, for internal neighbors; 0 if unset
 * @param peers names of the peers to announce to; never empty
 */
public record Route(Cidr prefix, long localPref, Set<BgpCommunity> communities, Set<String> peers) {

  public Route {
    communities = Set.copyOf(communities);
    peers = Set.copyOf(peers);
  }
}
