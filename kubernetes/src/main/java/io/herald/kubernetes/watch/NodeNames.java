package io.herald.kubernetes.watch;

import io.herald.model.net.Hashes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node names of an EndpointSlice, stored as 8-byte hashes. The field may contain any string, so
 * a hash resolves to a name only if such a Node exists.
 */
final class NodeNames {

  private final long[] hashes;

  private NodeNames(long[] hashes) {
    this.hashes = hashes;
  }

  static NodeNames of(Stream<String> names) {
    return new NodeNames(names.mapToLong(Hashes::name).sorted().toArray());
  }

  /** Returns whether no endpoint has a node name. */
  boolean isEmpty() {
    return hashes.length == 0;
  }

  /** Resolves the hashes with {@code nodes}, and returns one name per endpoint. */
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
