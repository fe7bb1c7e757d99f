package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A summary of the cluster's Node objects. The allocator replicates it, so that no other speaker
 * has to watch the Nodes in the API.
 *
 * @param term the number of the period of holding the Lease in which the allocator wrote the list.
 *     A list with a higher number replaces one with a lower number
 * @param nodes the Nodes by name; empty if they are unknown or there are more than {@link
 *     #MAX_NODES}
 */
public record NodeList(long term, Map<String, Entry> nodes) {

  public static final NodeList NONE = new NodeList(0, Map.of());

  /**
   * The maximum number of Nodes in the list. In a larger cluster the list is left empty, because it
   * might not fit into one message between speakers.
   */
  public static final int MAX_NODES = 2000;

  /**
   * The summary of one Node object.
   *
   * @param addresses the Node's internal IP addresses, sorted
   * @param down whether the Node's {@code Ready} condition is {@code Unknown}, or it has a shutdown
   *     or out-of-service taint
   */
  public record Entry(List<IpAddress> addresses, boolean down) {
    public Entry {
      addresses = addresses.stream().sorted().toList();
    }
  }

  public NodeList {
    nodes = Map.copyOf(nodes);
  }

  public static NodeList of(long term, Collection<Node> all) {
    Map<String, Entry> nodes = new HashMap<>();
    for (Node node : all.size() > MAX_NODES ? List.<Node>of() : all) {
      nodes.put(
          node.name(),
          new Entry(List.copyOf(node.addresses()), node.readyUnknown() || node.leaving()));
    }
    return new NodeList(term, nodes);
  }

  /** Returns whether the named Node is known to be deleted, or Kubernetes considers it down. */
  public boolean isGone(String name) {
    Entry entry = nodes.get(name);
    return entry == null ? isDeleted(name) : entry.down();
  }

  /**
   * Returns whether the named Node is missing from the list. The result is false while the list is
   * empty, because the Nodes are then unknown.
   */
  public boolean isDeleted(String name) {
    return !nodes.isEmpty() && !nodes.containsKey(name);
  }
}
