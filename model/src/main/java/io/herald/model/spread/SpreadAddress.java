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
 * How the connections to one address are divided among nodes.
 *
 * @param active if false, a new connection stays on the node where it arrives. Existing connections
 *     are passed to their nodes in either case
 * @param byClient whether all connections of a client must fall into one bucket
 * @param probePort a TCP port on which a pod may answer a path probe, or 0 if there is none
 * @param wideSearch whether a connection may be on a node that its bucket does not list
 * @param backends the nodes of the segment, by name
 * @param buckets for each bucket, the node that gets its new connections, and then the others that
 *     may have some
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
  /** The number of buckets. Changing it would move every connection. */
  public static final int BUCKETS = 128;

  /** The longest list of a bucket. */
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

  /** The fraction of new connections that the node gets. */
  public double share(String node) {
    return (double) buckets.stream().filter(nodes -> nodes.indexOf(node) == 0).count() / BUCKETS;
  }

  /**
   * The backends that may have connections, in the order in which they replace a bucket's owner.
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

  /** A number that divides the buckets of a dead owner evenly among the other nodes. */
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
   * Halves the longest lists of the buckets. Each bucket keeps its owner and its most recent former
   * nodes, and connections on the others are left to the wide search.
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
