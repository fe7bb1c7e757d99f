package io.herald.model.routing;

import io.herald.model.config.BgpCommunity;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The attributes with which some nodes announce an address. Many addresses share one offer.
 *
 * @param localPref LOCAL_PREF, for internal neighbors; 0 if unset
 * @param peers names of the peers to announce to; empty for every peer of the node
 */
public record Offer(
    int prefixLength,
    long localPref,
    Set<BgpCommunity> communities,
    Set<String> peers,
    SortedSet<String> nodes) {

  public Offer {
    communities = Set.copyOf(communities);
    peers = Set.copyOf(peers);
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }
}
