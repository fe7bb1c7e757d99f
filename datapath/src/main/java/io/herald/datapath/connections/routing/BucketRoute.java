package io.herald.datapath.connections.routing;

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
 * The ordered list of nodes that may receive the packets of a bucket. The connections of a spread
 * address are hashed into {@link SpreadAddress#BUCKETS} buckets, and the allocator gives each
 * bucket an owner, which is the node that gets the bucket's new connections. Many buckets share one
 * route, so the death of a node changes a few nftables set elements instead of one for each of its
 * buckets.
 *
 * <p>A packet whose connection this node does not know is passed from node to node until one knows
 * it. The <em>narrow</em> form of this search asks the nodes that the bucket lists, and at least
 * {@link #MIN_NARROW_RING}. The <em>wide</em> form asks up to {@link #MAX_RING} nodes, and is used
 * while a listed node is unreachable or the allocator requests it. A node that is not on the list
 * passes the packet on too, so a node with outdated rules does no harm.
 *
 * @param active whether new connections are passed to the bucket's owner
 * @param failed whether the allocator has found that this node's probes for the address fail
 * @param link the name of this node's interface for the address
 * @param owners the bucket's owner, followed by its former owners
 * @param otherBackends further nodes that may have connections; the first replaces a dead owner
 */
public record BucketRoute(
    IpFamily family,
    boolean active,
    boolean failed,
    String link,
    List<Backend> owners,
    List<Backend> otherBackends) {
  /**
   * The maximum number of nodes to which a packet of a spread address is passed in search of the
   * node that has its connection.
   */
  public static final int MAX_RING = 10;

  /**
   * The minimum number of nodes that are asked for an unknown TCP connection, even if its hash
   * bucket lists fewer. The extra nodes include the one that takes over the bucket when its owner
   * dies.
   */
  private static final int MIN_NARROW_RING = 3;

  /**
   * Describes how this node passes on a packet whose connection it does not know.
   *
   * @param next the IP address of the node that gets the packet next
   * @param hops how many times the packet is passed on in total, if this node is the first to pass
   *     it
   */
  public record Search(IpAddress next, int hops) {}

  /**
   * What this node's nftables rules do with the packets of the hash buckets that share one {@link
   * BucketRoute}. An empty search means that the packet is not passed on.
   *
   * @param owner the node to which packets from clients are forwarded; empty if they stay on this
   *     node
   * @param tcp the search for an unknown TCP connection among up to {@link BucketRoute#MAX_RING}
   *     nodes
   * @param narrow the shorter search among only the first few nodes, which suffices while all nodes
   *     agree on the buckets' owners
   * @param udp the search for an unknown UDP flow among the current and former owners
   * @param incomplete whether a node that may have the connection is unreachable. A packet that no
   *     node knows is then dropped, because a reset would break a connection that can still recover
   */
  public record Actions(
      Optional<IpAddress> owner,
      Optional<Search> tcp,
      Optional<Search> narrow,
      Optional<Search> udp,
      boolean incomplete) {
    public static final Actions NONE =
        new Actions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /**
   * Returns the route for each hash bucket of a spread address, indexed by bucket. Buckets with the
   * same nodes share one object.
   */
  public static List<BucketRoute> of(SpreadAddress entry, Backend self) {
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
        self.verification() == Backend.Verification.FAILED,
        self.link(),
        listed.get(true),
        listed.get(false).stream().limit(MAX_RING).toList());
  }

  public Actions actions(LocalView view) {
    Predicate<Backend> self = backend -> backend.node().equals(view.self());
    Predicate<Backend> reachable =
        self.or(backend -> backend.pathVerified() && !view.skips(backend.node(), family));
    List<Backend> succession = Stream.concat(owners.stream(), otherBackends.stream()).toList();
    // Forward new connections and UDP flows to other nodes only if probes have shown that packets
    // from this node reach them. Otherwise pass on only the packets of unknown TCP connections,
    // which would be reset anyway.
    boolean verified =
        !failed && view.verifiedPaths().contains(new LocalView.LinkFamily(link, family));
    List<Backend> all = succession.stream().filter(reachable).toList();
    Optional<Backend> owner = all.stream().filter(Backend::isActive).findFirst();
    boolean balancing = active && view.balancing();
    List<Backend> narrow =
        succession.stream().limit(Math.max(MIN_NARROW_RING, owners.size())).toList();
    // Do not pass the packets of unknown UDP flows to nodes whose replies may not reach clients. A
    // steady flow never expires from conntrack, so it would stay on such a node forever.
    Stream<Backend> udp =
        owners.stream()
            .filter(reachable)
            .filter(backend -> backend.verification() != Backend.Verification.ONE_WAY);
    boolean incomplete =
        view.balancing()
            && (active || failed)
            && owners.stream()
                .anyMatch(
                    backend ->
                        !reachable.test(backend) && !view.abandoned().contains(backend.node()));
    // A packet of an unknown connection visits each node that may have the connection. Normally
    // allow one extra hop, in case another node's rules list one more node. While one of those
    // nodes is unreachable, allow none, so that the packet ends on this node and is dropped. A node
    // that has not noticed the outage would reset the connection instead.
    int spare = incomplete && all.stream().anyMatch(self) ? 0 : 1;
    // Keep passing packets of unknown connections to an unreachable node that may have them, until
    // its connections time out. The packets are lost there, and the client retransmits them. If
    // they bypassed that node, they could end on one that has not noticed the outage and resets the
    // connection.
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
        // A TCP packet of an unknown connection normally visits only the nodes in "narrow": the
        // bucket's current and former owners, or at least the first few nodes in its succession.
        // Allow one hop less than there are nodes, so that the packet visits each once and does not
        // return to the first. If none knows the connection, the last one can reset it.
        search(narrow.stream(), view.self(), -1)
            .filter(
                search ->
                    balancing
                        && narrow.stream().anyMatch(self)
                        && narrow.stream().allMatch(reachable)),
        // Pass a packet of an unknown UDP flow only to its hash bucket's current and former owners.
        // The list must be short, because the first packet of every new flow visits all of them.
        search(Stream.concat(owner.stream(), udp), view.self(), 0).filter(search -> verified),
        incomplete);
  }

  /**
   * Returns the next hop and the number of hops with which a packet visits each of the given nodes,
   * or an empty Optional if there is no other node. The nodes are visited in a circle in the order
   * of their names. With any other order, two nodes with different lists could pass a packet back
   * and forth, and miss the node that has its connection.
   *
   * @param nodes the nodes to visit, beginning with the one that gets new connections
   * @param spare the number of hops to add to one full lap. If it is 0 and {@code self} is not
   *     among the nodes, the packet begins and ends at the first node, so that a new UDP flow is
   *     created there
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
