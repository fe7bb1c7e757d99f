package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.model.plan.PlanVersion;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The allocator's child actor that replicates a {@link Table} to every speaker. It writes the whole
 * table at first, and after that only the parts that change. If other data replaces the table, it
 * writes the whole table again. That happens when an earlier allocator's write arrives late, or
 * when a speaker brings data from another Akka cluster.
 */
public final class TablePublisher<S, E extends AddressEntry> {
  public sealed interface Command<S, E extends AddressEntry> {}

  /** Sets the new content of the table that is replicated to all speakers. */
  public record Publish<S, E extends AddressEntry>(Table<S, E> table) implements Command<S, E> {}

  private record SeenHead<S, E extends AddressEntry>(Table.Head<S> head) implements Command<S, E> {}

  private record SeenPart<S, E extends AddressEntry>(int number, Table.Part<E> part)
      implements Command<S, E> {}

  /**
   * A response from Akka's replicator about the writes of a table.
   *
   * @param acknowledged true if the other speakers have confirmed one write, or it has timed out;
   *     false if the replicator has only just sent all writes
   */
  private record Written<S, E extends AddressEntry>(boolean acknowledged)
      implements Command<S, E> {}

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  private final TableReplica<S, E> replica;
  private final LongSupplier term;
  private final Consumer<S> onEarlierData;
  private final MessageSizes sizes;
  private final ActorRef<Replicator.Command> replicator;
  private final SelfUniqueAddress self;
  private final ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> acknowledged;
  private final ActorRef<Replicator.ReplicaCount> sentReplyTo;
  private final ActorRef<FlushBroadcast.Command> flushBroadcast;
  private final LiveMembers liveMembers;
  private PlanVersion latestVersion = PlanVersion.NONE;

  /**
   * The version at which this actor last wrote the whole table. The table's head contains it, so
   * that readers can recognize parts that are left over from an earlier table.
   */
  private PlanVersion firstVersion = PlanVersion.NONE;

  private @Nullable Table<S, E> published;
  private List<List<E>> parts = List.of();
  private int pendingWrites;

  /**
   * The entries that were sent for each part that had to be shortened to fit into a message, by the
   * part's index. The other parts are not stored here, because an unchanged part would keep the
   * entries of an older table in memory.
   */
  private final Map<Integer, List<E>> shortenedParts = new HashMap<>();

  @SuppressWarnings("unchecked")
  private TablePublisher(
      ActorContext<Command<S, E>> context,
      TableReplica<S, E> replica,
      LongSupplier term,
      Consumer<S> onEarlierData) {
    this.term = term;
    this.onEarlierData = onEarlierData;
    this.replica = replica;
    sizes = MessageSizes.of(context.getSystem().settings().config());
    DistributedData data = DistributedData.get(context.getSystem());
    replicator = data.replicator();
    self = data.selfUniqueAddress();
    liveMembers = LiveMembers.of(context.getSystem());
    acknowledged =
        context.messageAdapter(
            (Class<Replicator.UpdateResponse<LWWRegister<byte[]>>>)
                (Class<?>) Replicator.UpdateResponse.class,
            response -> new Written<>(true));
    sentReplyTo =
        context.messageAdapter(Replicator.ReplicaCount.class, count -> new Written<>(false));
    flushBroadcast = context.spawn(FlushBroadcast.create(), "notices");
    context.watch(flushBroadcast);
    ActorRef<Command<S, E>> me = context.getSelf();
    context.watch(
        context.spawn(
            replica
                .pieces()
                .follow(
                    head -> me.tell(new SeenHead<>(head)),
                    (number, part) -> me.tell(new SeenPart<>(number, part))),
            "replica"));
  }

  /**
   * Creates the actor that replicates one table for the allocator.
   *
   * @param term supplies the number of the allocator's period of holding the Lease, which becomes
   *     part of the table's version
   * @param onEarlierData receives the data in the head of a table that an earlier allocator wrote,
   *     such as the BGP neighbors, until this actor has published its own table
   */
  public static <S, E extends AddressEntry> Behavior<Command<S, E>> create(
      TableReplica<S, E> replica, LongSupplier term, Consumer<S> onEarlierData) {
    return Behaviors.setup(
        context ->
            Behaviors.receiveMessage(
                new TablePublisher<>(context, replica, term, onEarlierData)::receive));
  }

  private Behavior<Command<S, E>> receive(Command<S, E> command) {
    if (command instanceof Publish<S, E> publish) {
      publish(publish.table());
    } else if (command instanceof SeenHead<S, E> seen) {
      if (published == null) {
        onEarlierData.accept(seen.head().shared());
      }
      supersede(
          seen.head().version(),
          published != null && seen.head().shared().equals(published.shared()));
    } else if (command instanceof SeenPart<S, E> seen) {
      supersede(
          seen.part().version(),
          published != null && seen.part().entries().equals(sentPart(seen.number())));
    } else if (command instanceof Written<S, E> written
        && (!written.acknowledged() || --pendingWrites == 0)) {
      // Tell all speakers to process the new table. This happens twice: when the writes have been
      // sent, and after the last acknowledgment, because the first notification may overtake the
      // writes.
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
    }
    return Behaviors.same();
  }

  private List<E> sentPart(int number) {
    return shortenedParts.getOrDefault(number, parts.get(number));
  }

  /**
   * Writes the whole table again with a higher version, if the replicated data contains a newer
   * version than this actor's, or the same version with other content. An earlier allocator's
   * version can be newer if the Lease was deleted, which resets the counter on which versions are
   * based.
   *
   * @param isOurs whether the replicated data equals what this actor has written
   */
  private void supersede(PlanVersion version, boolean isOurs) {
    if (version.isAfter(latestVersion) || (version.equals(latestVersion) && !isOurs)) {
      latestVersion = version;
      Table<S, E> table = published;
      published = null;
      if (table != null) {
        publish(table);
      }
    }
  }

  private void publish(Table<S, E> table) {
    long own = term.getAsLong();
    PlanVersion version =
        latestVersion.term() >= own ? latestVersion.next() : new PlanVersion(own, 1);
    List<List<E>> next = table.split();
    for (int i = 0; i < next.size(); i++) {
      if (published == null || !next.get(i).equals(parts.get(i))) {
        TableReplica.Encoded<E> part =
            replica.encode(i, new Table.Part<>(version, next.get(i)), sizes.limit());
        if (part.entries().equals(next.get(i))) {
          shortenedParts.remove(i);
        } else {
          shortenedParts.put(i, part.entries());
        }
        write(version, part.piece());
      }
    }
    firstVersion = published == null ? version : firstVersion;
    if (published == null || !table.shared().equals(published.shared())) {
      write(
          version, replica.pieces().head(new Table.Head<>(version, firstVersion, table.shared())));
    }
    published = table;
    parts = next;
    // Send the replicator a query only to find out when it has sent the writes above. It handles
    // its messages in order, so its reply comes after that.
    replicator.tell(new Replicator.GetReplicaCount(sentReplyTo));
  }

  private void write(PlanVersion version, MultipartValue.Piece piece) {
    latestVersion = version;
    sizes.record(piece.key(), piece.bytes().length);
    pendingWrites++;
    replicator.tell(piece.update(self, version, liveMembers.write(WRITE_TIMEOUT), acknowledged));
  }
}
