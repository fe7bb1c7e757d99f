package io.herald.allocator.routing;

import io.herald.model.api.BgpAnnouncement;
import io.herald.model.config.BgpPeer;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes which node advertises which Service to which BGPPeers, for the ServiceBGPStatus objects.
 */
public final class BgpAnnouncements {
  private BgpAnnouncements() {}

  private record Subject(ServiceKey service, String node) {}

  public static Set<BgpAnnouncement> of(Routing routing, Set<String> routers) {
    Map<String, List<BgpPeer>> neighbors = new HashMap<>();
    Map<Subject, TreeSet<String>> peers = new HashMap<>();
    for (RoutedAddress routed : routing.addresses()) {
      for (Offer offer : routed.offers()) {
        for (String node : offer.nodes()) {
          Subject subject = new Subject(routed.service(), node);
          neighbors.computeIfAbsent(node, routing.neighbors()::of).stream()
              .filter(peer -> routers.contains(node) && peer.carries(routed.address().family()))
              .map(BgpPeer::name)
              .filter(peer -> offer.peers().isEmpty() || offer.peers().contains(peer))
              .forEach(peer -> peers.computeIfAbsent(subject, key -> new TreeSet<>()).add(peer));
        }
      }
    }
    Set<BgpAnnouncement> announcements = new HashSet<>();
    peers.forEach(
        (subject, names) ->
            announcements.add(new BgpAnnouncement(subject.service(), subject.node(), names)));
    return announcements;
  }
}
