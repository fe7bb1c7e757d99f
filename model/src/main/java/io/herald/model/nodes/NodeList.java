package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The cluster's Nodes, which the allocator replicates so that no other speaker has to watch them.
 *
 * @param term the term of the allocator that wrote it
 * @param nodes by name; empty if they are not known
 */
public record NodeList(long term, Map<String, Entry> nodes) {

  public static final NodeList NONE = new NodeList(0, Map.of());

  /** A longer list might not fit into a message. */
  public static final int MAX_NODES = 2000;

  /**
   * One Node.
   *
   * @param addresses its internal addresses, sorted
   * @param down whether its readiness is unknown or it has a shutdown or out-of-service taint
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

  /** Whether a Node is known to be deleted or down. */
  public boolean isGone(String name) {
    Entry entry = nodes.get(name);
    return entry == null ? isDeleted(name) : entry.down();
  }

  /** Whether a Node is known to be deleted. */
  public boolean isDeleted(String name) {
    return !nodes.isEmpty() && !nodes.containsKey(name);
  }
}
