package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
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
 * @param failed whether this node's path probes fail
 * @param link this node's interface for the address
 * @param owners the bucket's owner and its former owners
 * @param otherBackends further nodes that may have connections; the first replaces a dead owner
 */
record BucketRoute(
    IpFamily family,
    boolean active,
    boolean failed,
    String link,
    List<Backend> owners,
    List<Backend> otherBackends) {
  /** The most nodes that are asked for a TCP connection. */
  static final int MAX_RING = 10;

  /** A narrow search asks at least this many nodes, and so covers the owner's replacement. */
  private static final int MIN_NARROW_RING = 3;

  /** The next node in a search, and how often a packet is passed on if the search starts here. */
  record Search(IpAddress next, int hops) {}

  /**
   * What this node does with the packets of a route.
   *
   * @param owner where packets from clients go; empty if they stay here
   * @param narrow the search for TCP while all nodes have the same table
   * @param incomplete whether a node that may have the connection cannot be asked. An unknown
   *     packet is then dropped, since a reset would break a connection that can still recover
   */
  record Actions(
      Optional<IpAddress> owner,
      Optional<Search> tcp,
      Optional<Search> narrow,
      Optional<Search> udp,
      boolean incomplete) {
    static final Actions NONE =
        new Actions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /** The route of each bucket. */
  static List<BucketRoute> of(SpreadAddress entry, Backend self) {
    record Key(List<String> nodes, int rotation) {}
    Map<Key, BucketRoute> routes = new HashMap<>();
    return IntStream.range(0, SpreadAddress.BUCKETS)
        .mapToObj(
            bucket ->
                routes.computeIfAbsent(
                    new Key(entry.buckets().get(bucket), entry.rotation(bucket)),
                    unused -> of(entry, self, bucket)))
        .toList();
  }

  private static BucketRoute of(SpreadAddress entry, Backend self, int bucket) {
    Map<Boolean, List<Backend>> listed =
        entry.succession(bucket).stream()
            .collect(
                Collectors.partitioningBy(
                    backend -> entry.buckets().get(bucket).contains(backend.node())));
    return new BucketRoute(
        entry.address().family(),
        entry.active(),
        self.proof() == Backend.Proof.FAILED,
        self.link(),
        listed.get(true),
        listed.get(false).stream().limit(MAX_RING).toList());
  }

  Actions actions(LocalView view) {
    Predicate<Backend> self = backend -> backend.node().equals(view.self());
    Predicate<Backend> reachable =
        self.or(backend -> backend.pathVerified() && !view.skips(backend.node(), family));
    List<Backend> succession = Stream.concat(owners.stream(), otherBackends.stream()).toList();
    // On a path that may be blocked, only packets that would otherwise be reset are passed on.
    boolean verified = !failed && view.verifiedPaths().contains(new LocalView.Path(link, family));
    List<Backend> all = succession.stream().filter(reachable).toList();
    Optional<Backend> owner = all.stream().filter(Backend::isActive).findFirst();
    boolean balancing = active && view.balancing();
    List<Backend> narrow =
        succession.stream().limit(Math.max(MIN_NARROW_RING, owners.size())).toList();
    // A steady UDP flow would stay for ever with a node that cannot answer it.
    Stream<Backend> udp =
        owners.stream()
            .filter(reachable)
            .filter(backend -> backend.proof() != Backend.Proof.ONE_WAY);
    boolean incomplete =
        view.balancing()
            && (active || failed)
            && owners.stream()
                .anyMatch(
                    backend ->
                        !reachable.test(backend) && !view.abandoned().contains(backend.node()));
    // One more hop allows for a node whose table has one more backend. An incomplete search ends
    // here instead, because a node that has not missed the owner would reset the connection.
    int spare = incomplete && all.stream().anyMatch(self) ? 0 : 1;
    // A silent owner stays in the ring, where it loses the packet. If the search went past it, a
    // node that
    // has not missed it yet, or hears it again, would reset the connection.
    Stream<Backend> awaited =
        owners.stream()
            .filter(
                backend ->
                    incomplete
                        && backend.pathVerified()
                        && !view.abandoned().contains(backend.node()));
    return new Actions(
        owner.filter(backend -> verified && balancing && !self.test(backend)).map(Backend::nextHop),
        search(
            Stream.of(owner.stream(), awaited, all.stream()).flatMap(nodes -> nodes),
            view.self(),
            spare),
        // The last node can reset the connection, so the packet does not return to the first.
        search(narrow.stream(), view.self(), -1)
            .filter(
                search ->
                    balancing
                        && narrow.stream().anyMatch(self)
                        && narrow.stream().allMatch(reachable)),
        // Every new UDP flow is searched for, so only the listed nodes are asked.
        search(Stream.concat(owner.stream(), udp), view.self(), 0).filter(search -> verified),
        incomplete);
  }

  /**
   * The search goes once around the ring. From outside, a search without a spare hop begins and
   * ends at the owner, as a new UDP flow must. The ring is in the order of the names, so that nodes
   * with different tables go around it in the same direction.
   */
  private static Optional<Search> search(Stream<Backend> nodes, String self, int spare) {
    List<Backend> members = nodes.distinct().limit(MAX_RING).toList();
    List<Backend> ring = members.stream().sorted(Comparator.comparing(Backend::node)).toList();
    int position = ring.stream().map(Backend::node).toList().indexOf(self);
    if (ring.size() == (position < 0 ? 0 : 1)) {
      return Optional.empty();
    }
    int hops = position >= 0 ? ring.size() + spare : ring.size() == 1 ? 1 + spare : ring.size() + 1;
    Backend following =
        ring.stream()
            .filter(backend -> backend.node().compareTo(self) > 0)
            .findFirst()
            .orElse(ring.get(0));
    Backend next = position < 0 && spare == 0 ? members.get(0) : following;
    return Optional.of(new Search(next.nextHop(), hops));
  }
}
