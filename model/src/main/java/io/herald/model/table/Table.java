package io.herald.model.table;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.PlanVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A table by address. It is replicated as a head and a fixed number of independent parts, so a
 * changed entry costs one message.
 *
 * @param shared the data that applies to all entries
 */
public record Table<S, E extends AddressEntry>(S shared, List<E> entries) {
  /** All releases in a cluster must agree on this number. */
  public static final int PARTS = 16;

  /** The shared data. Parts older than {@code first} belong to an earlier table. */
  public record Head<S>(PlanVersion version, PlanVersion first, S shared) {}

  /** The entries of one part. */
  public record Part<E>(PlanVersion version, List<E> entries) {}

  /** The entries of each part, in order. */
  public List<List<E>> split() {
    List<List<E>> parts =
        IntStream.range(0, PARTS).<List<E>>mapToObj(i -> new ArrayList<>()).toList();
    entries.forEach(each -> parts.get(partOf(each.address())).add(each));
    return parts;
  }

  /** Joins the pieces once all have arrived, since a missing part would look like deletions. */
  public static <S, E extends AddressEntry> Optional<Table<S, E>> join(
      Head<S> head, Collection<Part<E>> parts) {
    if (parts.size() < PARTS
        || parts.stream().anyMatch(part -> head.first().isAfter(part.version()))) {
      return Optional.empty();
    }
    return Optional.of(
        new Table<>(
            head.shared(), parts.stream().flatMap(part -> part.entries().stream()).toList()));
  }

  /** The number of the part that holds an address. */
  public static int partOf(IpAddress address) {
    return Hashes.block(address) & (PARTS - 1);
  }
}
