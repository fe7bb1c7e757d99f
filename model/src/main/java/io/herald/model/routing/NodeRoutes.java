package io.herald.model.routing;

import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpFamily;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Merges the BGP routes of one node. BGP allows only one route for each prefix and neighbor. If
 * several advertisements ({@link Offer}) produce the same route, it gets the communities of all of
 * them and the highest LOCAL_PREF and the longest AS path. Not thread-safe.
 */
final class NodeRoutes {

  private static final Comparator<Cidr> BY_PREFIX =
      Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength);

  private record Attributes(long localPref, Set<BgpCommunity> communities, int asPathPrepend) {

    Attributes with(Attributes other) {
      if (equals(other)) {
        return this;
      }
      Set<BgpCommunity> all = new HashSet<>(communities);
      all.addAll(other.communities);
      return new Attributes(
          Math.max(localPref, other.localPref), all, Math.max(asPathPrepend, other.asPathPrepend));
    }
  }

  private final Map<IpFamily, Set<String>> peers = new HashMap<>();
  private final Map<Cidr, Map<String, Attributes>> prefixes = new TreeMap<>(BY_PREFIX);

  NodeRoutes(Collection<BgpPeer> peers) {
    for (IpFamily family : IpFamily.values()) {
      Set<String> names = new TreeSet<>();
      peers.stream().filter(peer -> peer.carries(family)).forEach(peer -> names.add(peer.name()));
      this.peers.put(family, names);
    }
  }

  void add(Cidr prefix, Offer offer) {
    Attributes attributes =
        new Attributes(offer.localPref(), offer.communities(), offer.asPathPrepend());
    for (String peer : peers.getOrDefault(prefix.address().family(), Set.of())) {
      if (offer.peers().isEmpty() || offer.peers().contains(peer)) {
        prefixes
            .computeIfAbsent(prefix, unused -> new TreeMap<>())
            .merge(peer, attributes, Attributes::with);
      }
    }
  }

  List<Route> all() {
    List<Route> routes = new ArrayList<>();
    prefixes.forEach(
        (prefix, byPeer) -> {
          Map<Attributes, Set<String>> peersByAttributes = new HashMap<>();
          byPeer.forEach(
              (peer, attributes) ->
                  peersByAttributes
                      .computeIfAbsent(attributes, unused -> new TreeSet<>())
                      .add(peer));
          peersByAttributes.entrySet().stream()
              .sorted(Comparator.comparing(entry -> entry.getValue().iterator().next()))
              .forEach(
                  entry ->
                      routes.add(
                          new Route(
                              prefix,
                              entry.getKey().localPref(),
                              entry.getKey().communities(),
                              entry.getValue(),
                              entry.getKey().asPathPrepend())));
        });
    return routes;
  }
}
