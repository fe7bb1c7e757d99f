package io.herald.datapath.rules;

import io.herald.actors.net.Hashes;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Backend.Share;
import io.herald.actors.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes to which the packets of a bucket may go, in order. Many buckets share one route, so the
 * death of a node changes only a few set elements.
 *
 * @param active whether new connections are passed to the bucket's owner
 * @param link this node's interface for the address
 * @param owners the bucket's owner and its former owners
 * @param otherBackends further nodes that may have connections; the first replaces a dead owner
 */
record Route(
    IpFamily family,
    boolean active,
    String link,
    List<Backend> owners,
    List<Backend> otherBackends) {
  /** The most nodes that are asked for a TCP connection. */
  static final int MAX_RING = 10;

  /** The next node in a search, and how often a packet is passed on if the search starts here. */
  record Search(IpAddress next, int hops) {}

  /**
   * What this node does with the packets of a route.
   *
   * @param owner where packets from clients go; empty if they stay here
   * @param incomplete whether a node that may have the connection cannot be asked. An unknown
   *     packet is then dropped, since a reset would break a connection that can still recover
   */
  record Actions(
      Optional<IpAddress> owner, Optional<Search> tcp, Optional<Search> udp, boolean incomplete) {
    static final Actions NONE =
        new Actions(Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /** The route of each bucket. */
  static List<Route> of(SpreadAddress entry, String link) {
    record Key(List<String> nodes, int rotation) {}
    Map<Key, Route> routes = new HashMap<>();
    int active =
        (int) entry.backends().stream().filter(backend -> backend.share() == Share.ACTIVE).count();
    return IntStream.range(0, SpreadAddress.BUCKETS)
        .mapToObj(
            bucket ->
                new Key(
                    entry.buckets().get(bucket),
                    Math.floorMod(Hashes.spread(bucket), Math.max(1, active - 1))))
        .map(
            key ->
                routes.computeIfAbsent(key, unused -> of(entry, link, key.nodes(), key.rotation())))
        .toList();
  }

  /** The rotation divides the buckets of a dead owner evenly among the others. */
  private static Route of(SpreadAddress entry, String link, List<String> nodes, int rotation) {
    Map<Boolean, List<Backend>> unlisted =
        entry.backends().stream()
            .filter(backend -> backend.mayHaveConnections() && !nodes.contains(backend.node()))
            .collect(Collectors.partitioningBy(backend -> backend.share() == Share.ACTIVE));
    List<Backend> otherBackends = new ArrayList<>(unlisted.get(true));
    Collections.rotate(otherBackends, rotation);
    otherBackends.addAll(unlisted.get(false));
    return new Route(
        entry.address().family(),
        entry.active(),
        link,
        nodes.stream().flatMap(node -> entry.backend(node).stream()).toList(),
        otherBackends.stream().limit(MAX_RING).toList());
  }

  Actions actions(LocalView view) {
    // On a path that may be blocked, only packets that would otherwise be reset are passed on.
    boolean verified = view.verifiedPaths().contains(new LocalView.Path(link, family));
    Predicate<Backend> reachable =
        backend ->
            backend.node().equals(view.self())
                || (backend.pathVerified() && !view.skips(backend.node(), family));
    List<Backend> all =
        Stream.concat(owners.stream(), otherBackends.stream()).filter(reachable).toList();
    Optional<Backend> owner =
        all.stream().filter(backend -> backend.share() == Share.ACTIVE).findFirst();
    boolean balancing = active && view.balancing();
    return new Actions(
        owner
            .filter(backend -> verified && balancing && !backend.node().equals(view.self()))
            .map(Backend::nextHop),
        // One more hop allows for a node whose table has one more backend.
        search(Stream.concat(owner.stream(), all.stream()), view.self(), 1),
        // Every new UDP flow is searched for, so only the listed nodes are asked.
        search(Stream.concat(owner.stream(), owners.stream().filter(reachable)), view.self(), 0)
            .filter(search -> verified),
        balancing && !owners.stream().allMatch(reachable));
  }

  /**
   * The search goes once around the ring. From outside, it begins and ends at the owner. The ring
   * is in the order of the names, so that nodes with different tables go around it in the same
   * direction.
   */
  private static Optional<Search> search(Stream<Backend> nodes, String self, int spare) {
    List<Backend> members = nodes.distinct().limit(MAX_RING).toList();
    List<Backend> ring = members.stream().sorted(Comparator.comparing(Backend::node)).toList();
    int position = ring.stream().map(Backend::node).toList().indexOf(self);
    if (ring.size() == (position < 0 ? 0 : 1)) {
      return Optional.empty();
    }
    int hops = position >= 0 ? ring.size() + spare : ring.size() == 1 ? 1 + spare : ring.size() + 1;
    Backend next = position < 0 ? members.get(0) : ring.get((position + 1) % ring.size());
    return Optional.of(new Search(next.nextHop(), hops));
  }
}
