package io.herald.model.spread;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.table.AddressEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The allocator's division of one spread address's connections among nodes. Each node's nftables
 * rules hash each connection into one of {@link #BUCKETS} buckets, and each bucket is assigned to a
 * node.
 *
 * @param active whether new connections are spread. If not, a new connection stays on the node
 *     where it arrives. Packets of existing connections are passed to their nodes in either case
 * @param byClient whether only the client's address is hashed, so that all its connections fall
 *     into one bucket, as session affinity requires
 * @param probePort a TCP port on which a pod may answer the probes that test a node, or 0 if there
 *     is none
 * @param wideSearch whether a connection may be on a node that its bucket does not list, so that a
 *     packet of an unknown connection has to be passed to more nodes
 * @param backends the nodes on the address's network segment, sorted by name
 * @param buckets for each bucket, the node that gets its new connections, followed by the nodes
 *     that had the bucket earlier and may still have some of its connections
 */
public record SpreadAddress(
    IpAddress address,
    boolean active,
    boolean byClient,
    int probePort,
    Ports ports,
    boolean wideSearch,
    List<Backend> backends,
    List<List<String>> buckets)
    implements AddressEntry {
  /**
   * The number of hash buckets into which the connections of a spread address are divided. Changing
   * it would move every connection, so it must be the same in all releases.
   */
  public static final int BUCKETS = 128;

  /**
   * The maximum number of nodes that are listed for one hash bucket: the node that gets its new
   * connections, and former ones that may still have connections.
   */
  public static final int MAX_LISTED = 8;

  public SpreadAddress {
    backends = List.copyOf(backends);
    buckets = List.copyOf(buckets);
    if (buckets.size() != BUCKETS) {
      throw new IllegalArgumentException(address + " has " + buckets.size() + " buckets");
    }
  }

  public Optional<Backend> backend(String node) {
    return backends.stream().filter(backend -> backend.node().equals(node)).findFirst();
  }

  /** Returns the fraction of the address's new connections that the node gets, from 0 to 1. */
  public double share(String node) {
    return (double) buckets.stream().filter(nodes -> nodes.indexOf(node) == 0).count() / BUCKETS;
  }

  /**
   * Returns the nodes that may have connections, in the order in which they get a hash bucket's new
   * connections if those before them are dead. The nodes that the bucket lists come first, then the
   * other nodes that get new connections, and last those that are draining.
   */
  public List<Backend> succession(int bucket) {
    List<String> listed = buckets.get(bucket);
    Map<Boolean, List<Backend>> unlisted =
        backends.stream()
            .filter(backend -> backend.mayHaveConnections() && !listed.contains(backend.node()))
            .collect(Collectors.partitioningBy(Backend::isActive));
    List<Backend> order = new ArrayList<>(unlisted.get(true));
    Collections.rotate(order, rotation(bucket));
    order.addAll(0, listed.stream().flatMap(node -> backend(node).stream()).toList());
    order.addAll(unlisted.get(false));
    return order;
  }

  /**
   * Returns the distance by which a hash bucket rotates its list of fallback nodes. The distance
   * varies from bucket to bucket, so that the buckets of a dead node are divided evenly among the
   * other nodes.
   */
  public int rotation(int bucket) {
    int active = 0;
    for (Backend backend : backends) {
      active += backend.isActive() ? 1 : 0;
    }
    return Math.floorMod(Hashes.spread(bucket), Math.max(1, active - 1));
  }

  public SpreadAddress withWideSearch(boolean wide) {
    return new SpreadAddress(address, active, byClient, probePort, ports, wide, backends, buckets);
  }

  /**
   * Returns the entries with each hash bucket's list of nodes cut to half the length of the longest
   * list, so that the entries fit into a message. A bucket keeps its current node and its most
   * recent former nodes. An entry that loses a node gets {@link #wideSearch} set, so that packets
   * of unknown connections are also passed to unlisted nodes.
   */
  public static List<SpreadAddress> withShorterLists(List<SpreadAddress> entries) {
    int longest =
        entries.stream()
            .flatMap(entry -> entry.buckets.stream())
            .mapToInt(List::size)
            .max()
            .orElse(0);
    return entries.stream().map(entry -> entry.withListsUpTo((longest + 1) / 2)).toList();
  }

  private SpreadAddress withListsUpTo(int length) {
    List<List<String>> lists =
        buckets.stream().map(nodes -> nodes.subList(0, Math.min(length, nodes.size()))).toList();
    return lists.equals(buckets)
        ? this
        : new SpreadAddress(address, active, byClient, probePort, ports, true, backends, lists);
  }
}
