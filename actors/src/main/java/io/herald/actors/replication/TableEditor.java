package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import io.herald.actors.replication.MultipartValue.Piece;
import io.herald.actors.replication.ValuePublisher.Revision;
import io.herald.model.plan.PlanVersion;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts of a {@link Table} to write: all at first, and then those that change. If
 * other data replaces the table, the editor writes all of it again. That happens when an earlier
 * allocator's write arrives late, or when a speaker brings data from another Akka cluster.
 */
final class TableEditor<S, E extends AddressEntry>
    implements ValuePublisher.Editor<Table<S, E>, TableEditor.Seen<S, E>> {

  /** A replicated register of the table. */
  sealed interface Seen<S, E> {}

  private record SeenHead<S, E>(Table.Head<S> head) implements Seen<S, E> {}

  private record SeenPart<S, E>(int number, Table.Part<E> part) implements Seen<S, E> {}

  private final TableReplica<S, E> replica;
  private final LongSupplier term;
  private final Consumer<S> onEarlierData;
  private final int limit;
  private PlanVersion latestVersion = PlanVersion.NONE;

  /**
   * The version at which the whole table was last written. The head contains it, so that readers
   * can recognize parts that are left over from an earlier table.
   */
  private PlanVersion firstVersion = PlanVersion.NONE;

  private @Nullable Table<S, E> published;
  private List<List<E>> parts = List.of();

  /**
   * The entries that were sent for each part that had to be shortened to fit into a message, by the
   * part's index. The other parts are not stored here, because an unchanged part would keep the
   * entries of an older table in memory.
   */
  private final Map<Integer, List<E>> shortenedParts = new HashMap<>();

  TableEditor(TableReplica<S, E> replica, LongSupplier term, Consumer<S> onEarlierData, int limit) {
    this.replica = replica;
    this.term = term;
    this.onEarlierData = onEarlierData;
    this.limit = limit;
  }

  @Override
  public Behavior<?> watch(Consumer<Seen<S, E>> observer) {
    return replica
        .pieces()
        .follow(
            head -> observer.accept(new SeenHead<>(head)),
            (number, part) -> observer.accept(new SeenPart<>(number, part)));
  }

  @Override
  public Optional<Revision> observe(Seen<S, E> seen) {
    if (seen instanceof SeenPart<S, E> one) {
      return supersede(
          one.part().version(),
          published != null && one.part().entries().equals(sentPart(one.number())));
    }
    Table.Head<S> head = ((SeenHead<S, E>) seen).head();
    if (published == null) {
      onEarlierData.accept(head.shared());
    }
    return supersede(head.version(), published != null && head.shared().equals(published.shared()));
  }

  private List<E> sentPart(int number) {
    return shortenedParts.getOrDefault(number, parts.get(number));
  }

  /**
   * Writes the whole table again with a higher version, if the replicated data contains a newer
   * version than this editor's, or the same version with other content. An earlier allocator's
   * version can be newer if the Lease was deleted, which resets the counter on which versions are
   * based.
   *
   * @param isOurs whether the replicated data equals what this editor wrote
   */
  private Optional<Revision> supersede(PlanVersion version, boolean isOurs) {
    if (latestVersion.isAfter(version) || (version.equals(latestVersion) && isOurs)) {
      return Optional.empty();
    }
    latestVersion = version;
    Optional<Table<S, E>> table = Optional.ofNullable(published);
    published = null;
    return table.flatMap(this::publish);
  }

  @Override
  public Optional<Revision> publish(Table<S, E> table) {
    long own = term.getAsLong();
    PlanVersion version =
        latestVersion.term() >= own ? latestVersion.next() : new PlanVersion(own, 1);
    List<List<E>> next = table.split();
    List<Piece> changed = new ArrayList<>();
    for (int i = 0; i < next.size(); i++) {
      if (published == null || !next.get(i).equals(parts.get(i))) {
        TableReplica.Encoded<E> part =
            replica.encode(i, new Table.Part<>(version, next.get(i)), limit);
        if (part.entries().equals(next.get(i))) {
          shortenedParts.remove(i);
        } else {
          shortenedParts.put(i, part.entries());
        }
        changed.add(part.piece());
      }
    }
    firstVersion = published == null ? version : firstVersion;
    Optional<Piece> head =
        published == null || !table.shared().equals(published.shared())
            ? Optional.of(
                replica.pieces().head(new Table.Head<>(version, firstVersion, table.shared())))
            : Optional.empty();
    if (head.isPresent() || !changed.isEmpty()) {
      latestVersion = version;
    }
    published = table;
    parts = next;
    return Optional.of(new Revision(version, changed, head));
  }
}
