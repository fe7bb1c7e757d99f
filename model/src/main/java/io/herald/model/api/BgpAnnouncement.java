package io.herald.model.api;

import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A node that announces a Service over BGP. There is one for each node and Service.
 *
 * @param peers the names of the BGPPeers that it is announced to
 */
public record BgpAnnouncement(ServiceKey service, String node, SortedSet<String> peers) {

  public BgpAnnouncement {
    peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
  }
}
