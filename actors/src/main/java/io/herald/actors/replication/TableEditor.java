package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import io.herald.actors.replication.MultipartValue.Piece;
import io.herald.actors.replication.ValuePublisher.Revision;
import io.herald.model.plan.PlanVersion;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts of a {@link Table} to write: all at first, and then those that change. If
 * other data replaces the table, the editor writes all of it again. That happens when an earlier
 * allocator's write arrives late, or when a speaker brings data from another Akka cluster.
 */
final class TableEditor<S, E extends AddressEntry>
    implements ValuePublisher.Editor<Table<S, E>, TableEditor.Seen<S, E>> {

  /** A replicated register of the table, unless it holds what this editor has last written. */
  sealed interface Seen<S, E> {}

  private record SeenHead<S, E>(Table.Head<S> head) implements Seen<S, E> {}

  private record SeenPart<S, E>(PlanVersion version) implements Seen<S, E> {}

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
   * The bytes that this editor has last written to each register, by the register's name. The actor
   * that watches the table reads them too, so that it need not decode the editor's own writes.
   */
  private final Map<String, byte[]> written = new ConcurrentHashMap<>();

  TableEditor(TableReplica<S, E> replica, LongSupplier term, Consumer<S> onEarlierData, int limit) {
    this.replica = replica;
    this.term = term;
    this.onEarlierData = onEarlierData;
    this.limit = limit;
  }

  @Override
  public Behavior<?> watch(Consumer<Seen<S, E>> observer) {
    ReplicatedTable.Listener decoder =
        replica
            .pieces()
            .decoder(
                head -> observer.accept(new SeenHead<>(head)),
                (number, part) -> observer.accept(new SeenPart<>(part.version())));
    return ValueFollower.ofRegisters(
        replica.pieces().table(),
        (name, bytes) -> {
          if (!Arrays.equals(bytes, written.get(name))) {
            decoder.accept(name, bytes);
          }
        });
  }

  @Override
  public Optional<Revision> observe(Seen<S, E> seen) {
    if (seen instanceof SeenPart<S, E> one) {
      return supersede(one.version());
    }
    Table.Head<S> head = ((SeenHead<S, E>) seen).head();
    if (published == null) {
      onEarlierData.accept(head.shared());
    }
    return supersede(head.version());
  }

  /**
   * Writes the whole table again with a higher version, if the replicated data contains a newer
   * version than this editor's, or the same version with other content. An earlier allocator's
   * version can be newer if the Lease was deleted, which resets the counter on which versions are
   * based.
   */
  private Optional<Revision> supersede(PlanVersion version) {
    if (latestVersion.isAfter(version)) {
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
        changed.add(replica.encode(i, new Table.Part<>(version, next.get(i)), limit).piece());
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
    Stream.concat(changed.stream(), head.stream())
        .forEach(piece -> written.put(piece.name(), piece.bytes()));
    published = table;
    parts = next;
    return Optional.of(new Revision(version, changed, head));
  }
}
