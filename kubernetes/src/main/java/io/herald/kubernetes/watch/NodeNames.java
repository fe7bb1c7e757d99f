package io.herald.kubernetes.watch;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that an EndpointSlice names, eight bytes each. Anything may stand there, so a hash only
 * becomes a name if there is a Node of that name.
 */
final class NodeNames {

  private final long[] hashes;

  private NodeNames(long[] hashes) {
    this.hashes = hashes;
  }

  static NodeNames of(Stream<String> names) {
    return new NodeNames(names.mapToLong(NodeNames::hash).sorted().toArray());
  }

  /** Long enough that no two nodes of a cluster collide. */
  static long hash(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }

  /** Whether no endpoint names a node, existing or not. */
  boolean isEmpty() {
    return hashes.length == 0;
  }

  /**
   * The names that belong to nodes, once for each endpoint.
   *
   * @param nodes each node's name by its hash
   */
  List<String> among(Map<Long, String> nodes) {
    return Arrays.stream(hashes).mapToObj(nodes::get).filter(Objects::nonNull).toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeNames names && Arrays.equals(hashes, names.hashes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(hashes);
  }

  @Override
  public String toString() {
    return hashes.length + " nodes";
  }
}
