package io.herald.model.api;

import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The fact that one node announces one Service over BGP, as a ServiceBGPStatus object shows it.
 *
 * @param peers the names of the BGPPeers to which the node announces the Service
 */
public record BgpAnnouncement(ServiceKey service, String node, SortedSet<String> peers) {

  public BgpAnnouncement {
    peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
  }
}
