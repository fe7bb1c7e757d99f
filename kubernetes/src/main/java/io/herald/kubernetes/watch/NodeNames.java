package io.herald.kubernetes.watch;

import io.herald.model.net.Hashes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node names of some endpoints in an EndpointSlice, stored as 8-byte hashes to bound their
 * memory. An endpoint's {@code nodeName} may be any string, so a hash is turned back into a name
 * only if a Node with that name exists.
 */
final class NodeNames {

  private final long[] hashes;

  private NodeNames(long[] hashes) {
    this.hashes = hashes;
  }

  static NodeNames of(Stream<String> names) {
    return new NodeNames(names.mapToLong(Hashes::name).sorted().toArray());
  }

  int size() {
    return hashes.length;
  }

  boolean isEmpty() {
    return hashes.length == 0;
  }

  /**
   * Returns the node name of each endpoint, so a name can occur several times. Endpoints on unknown
   * nodes are omitted.
   *
   * @param nodes the names of the existing Nodes by their hash
   */
  List<String> resolve(Map<Long, String> nodes) {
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
