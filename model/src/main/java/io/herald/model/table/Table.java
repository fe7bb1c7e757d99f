package io.herald.model.table;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.PlanVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A list of entries about Service addresses, such as their BGP routes, that the allocator
 * replicates to every speaker. The entries are divided by address into {@link #PARTS} parts, which
 * are replicated independently, so that changing an entry costs one small message. A separate head
 * holds the data that is not specific to an address.
 *
 * @param shared the data that applies to all entries, such as the BGP neighbors
 */
public record Table<S, E extends AddressEntry>(S shared, List<E> entries) {
  /**
   * The number of parts into which a table's entries are divided for replication. All releases in a
   * cluster must agree on it.
   */
  public static final int PARTS = 16;

  /**
   * The separately replicated head of a table, which holds the data that applies to all entries.
   *
   * @param first the version at which the allocator last wrote the whole table. A part with an
   *     older version is left over from an earlier table, and must not be combined with this head
   */
  public record Head<S>(PlanVersion version, PlanVersion first, S shared) {}

  /**
   * One of the separately replicated parts of a table, with the entries whose addresses hash to it.
   *
   * @param version the version of the table that last changed this part
   */
  public record Part<E extends AddressEntry>(PlanVersion version, List<E> entries) {

    /**
     * Returns an equal part that reuses the unchanged entries of an earlier one, so that each
     * reader finds the changes by comparing identities.
     */
    public Part<E> sharing(Part<E> earlier) {
      AddressMap<E> known = AddressMap.of(earlier.entries, E::address);
      return new Part<>(
          version,
          entries.stream()
              .map(
                  entry ->
                      Optional.ofNullable(known.get(entry.address()))
                          .filter(entry::equals)
                          .orElse(entry))
              .toList());
    }
  }

  /**
   * Divides the entries by the hash of their addresses into {@link #PARTS} lists, one for each
   * replicated part.
   */
  public List<List<E>> split() {
    List<List<E>> parts =
        IntStream.range(0, PARTS).<List<E>>mapToObj(i -> new ArrayList<>()).toList();
    entries.forEach(entry -> parts.get(partOf(entry.address())).add(entry));
    return parts;
  }

  /**
   * Reassembles a table from its replicated head and parts. The result is empty until all parts
   * have arrived and are recent enough for the head, because a missing part would look as if its
   * entries had been deleted.
   */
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

  public static int partOf(IpAddress address) {
    return Hashes.block(address) & (PARTS - 1);
  }
}
