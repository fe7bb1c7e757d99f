package io.herald.actors.replication;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedBytes;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Table} in Akka Distributed Data, with a copy on every speaker.
 *
 * @param shorten drops some detail from the entries of a part, if any is left, but no address
 */
public record TableReplica<S, E extends AddressEntry>(
    PartedTable<Table.Head<S>, Table.Part<E>> pieces, UnaryOperator<List<E>> shorten) {
  /** The BGP peers and the addresses that are announced to them. */
  public static final TableReplica<Neighbors, RoutedAddress> ROUTING =
      of(
          "routing-",
          ReplicatedBytes.ROUTING_HEAD,
          ReplicatedBytes.ROUTING_PART,
          RoutedAddress::withoutFurtherServices);

  /** The addresses that are spread over several nodes. The entries share no data. */
  public static final TableReplica<Done, SpreadAddress> SPREAD =
      of(
          "spread-",
          ReplicatedBytes.SPREAD_HEAD,
          ReplicatedBytes.SPREAD_PART,
          SpreadAddress::withShorterLists);

  /** The pods and options of all announced addresses, if speakers may load rules. */
  public static final TableReplica<Done, ServedAddress> SERVED =
      of(
          "served-",
          ReplicatedBytes.SPREAD_HEAD,
          ReplicatedBytes.SERVED_PART,
          UnaryOperator.identity());

  private static <S, E extends AddressEntry> TableReplica<S, E> of(
      String prefix,
      Codec<Table.Head<S>> heads,
      Codec<Table.Part<E>> parts,
      UnaryOperator<List<E>> shorten) {
    return new TableReplica<>(
        new PartedTable<>(new ReplicatedTable(prefix), heads, parts), shorten);
  }

  /** A part as it is sent, and the entries that readers find in it. */
  public record Encoded<E>(PartedTable.Piece piece, List<E> entries) {}

  /** Encodes a part, and shortens it until it has at most {@code limit} bytes or cannot shrink. */
  public Encoded<E> encode(int number, Table.Part<E> part, int limit) {
    PartedTable.Piece piece = pieces.part(number, part);
    if (piece.bytes().length > limit) {
      List<E> shorter = shorten.apply(part.entries());
      if (!shorter.equals(part.entries())) {
        return encode(number, new Table.Part<>(part.version(), shorter), limit);
      }
    }
    return new Encoded<>(piece, part.entries());
  }

  public String prefix() {
    return pieces.table().prefix();
  }

  /** Updates the local copy from a majority of the members. Completes normally on a timeout too. */
  public CompletionStage<Done> refresh(ActorSystem<?> system) {
    Replicator.ReadConsistency majority = new Replicator.ReadMajority(ReplicatedTable.TIMEOUT);
    return CompletableFuture.allOf(
            Stream.concat(
                    Stream.of(pieces.headKey()),
                    IntStream.range(0, Table.PARTS).mapToObj(pieces::partKey))
                .map(key -> ReplicatedTable.read(system, key, majority).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle((all, failure) -> Done.getInstance());
  }

  /** Calls {@link #refresh}, then {@link #follow}: an earlier process's copy may be stale. */
  public Behavior<?> followRefreshed(Consumer<Table<S, E>> listener) {
    return Behaviors.<Done>setup(
        context -> {
          context.pipeToSelf(refresh(context.getSystem()), (done, failure) -> Done.getInstance());
          return Behaviors.receiveMessage(
              refreshed -> {
                context.watch(context.spawn(follow(listener), "replica"));
                return Behaviors.same();
              });
        });
  }

  /** An actor that calls {@code listener} whenever the table has changed and is complete. */
  public Behavior<?> follow(Consumer<Table<S, E>> listener) {
    AtomicReference<Table.@Nullable Head<S>> head = new AtomicReference<>();
    Map<Integer, Table.Part<E>> parts = new TreeMap<>();
    AtomicReference<@Nullable Table<S, E>> last = new AtomicReference<>();
    return pieces.follow(
        head::set,
        parts::put,
        () ->
            Optional.ofNullable(head.get())
                .flatMap(known -> Table.join(known, parts.values()))
                .filter(table -> !table.equals(last.getAndSet(table)))
                .ifPresent(listener));
  }
}
