package io.herald.actors.spread;

import io.herald.actors.net.IpAddress;
import io.herald.actors.table.AddressEntry;
import java.util.List;
import java.util.Optional;

/**
 * How the connections to one address are divided among nodes.
 *
 * @param active if false, a new connection stays on the node where it arrives. Existing connections
 *     are passed to their nodes in either case
 * @param byClient whether all connections of a client must fall into one bucket
 * @param probePort a TCP port of the address for the path probe, or 0 if it has none
 * @param backends the nodes of the segment, by name
 * @param buckets for each bucket, the node that gets its new connections and then its former nodes
 */
public record SpreadAddress(
    IpAddress address,
    boolean active,
    boolean byClient,
    int probePort,
    List<Backend> backends,
    List<List<String>> buckets)
    implements AddressEntry {
  /** The number of buckets. Changing it would move every connection. */
  public static final int BUCKETS = 128;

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
}
