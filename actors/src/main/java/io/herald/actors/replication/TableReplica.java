package io.herald.actors.replication;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a {@link Table} in Akka Distributed Data, with a copy on every speaker.
 *
 * @param pieces the registers and codecs for the table's head and parts
 * @param shorten makes a part smaller if it is too large for a message. It drops details from the
 *     entries but never an address, and returns them unchanged if nothing more can be dropped
 */
public record TableReplica<S, E extends AddressEntry>(
    MultipartValue<Table.Head<S>, Table.Part<E>> pieces, UnaryOperator<List<E>> shorten) {
  /** The replicated table of the BGP neighbors and of the addresses that are announced to them. */
  public static final TableReplica<Neighbors, RoutedAddress> ROUTING =
      of(
          "routing-",
          ReplicatedCodecs.ROUTING_HEAD,
          ReplicatedCodecs.ROUTING_PART,
          RoutedAddress::withoutFurtherServices);

  /**
   * The replicated table of the addresses whose traffic is spread over several nodes. It has no
   * data that applies to all entries, so {@link Done} serves as a placeholder for that.
   */
  public static final TableReplica<Done, SpreadAddress> SPREAD =
      of(
          "spread-",
          ReplicatedCodecs.SPREAD_HEAD,
          ReplicatedCodecs.SPREAD_PART,
          SpreadAddress::withShorterLists);

  /**
   * The replicated table with the pods and options of all announced addresses. Herald's nftables
   * rules on each node use it to skip dead pods, answer ping, use virtual MAC addresses and send
   * replies to gateways. The allocator writes it only if some speaker loads those rules.
   */
  public static final TableReplica<Done, NodeRulesAddress> NODE_RULES =
      of(
          "served-",
          ReplicatedCodecs.SPREAD_HEAD,
          ReplicatedCodecs.NODE_RULES_PART,
          UnaryOperator.identity());

  private static <S, E extends AddressEntry> TableReplica<S, E> of(
      String prefix,
      Codec<Table.Head<S>> heads,
      Codec<Table.Part<E>> parts,
      UnaryOperator<List<E>> shorten) {
    return new TableReplica<>(
        new MultipartValue<>(new ReplicatedTable(prefix), heads, parts, false), shorten);
  }

  /**
   * One encoded part of a replicated table.
   *
   * @param entries the entries that readers will decode. They lack some details if the part had to
   *     be shortened to fit into a message
   */
  public record Encoded<E>(MultipartValue.Piece piece, List<E> entries) {}

  /**
   * Encodes one part of the table. If the result exceeds {@code limit} bytes, details are dropped
   * from the entries until it fits, or until nothing more can be dropped.
   */
  public Encoded<E> encode(int number, Table.Part<E> part, int limit) {
    MultipartValue.Piece piece = pieces.part(number, part);
    if (piece.bytes().length > limit) {
      List<E> shorter = shorten.apply(part.entries());
      if (!shorter.equals(part.entries())) {
        return encode(number, new Table.Part<>(part.version(), shorter), limit);
      }
    }
    return new Encoded<>(piece, part.entries());
  }

  /**
   * Returns the actor that replicates this table for the allocator.
   *
   * @param term supplies the number of the allocator's period of holding the Lease, which becomes
   *     part of the table's version
   * @param onEarlierData receives the data in the head of a table that an earlier allocator wrote,
   *     such as the BGP neighbors, until the actor has published its own table
   */
  public Behavior<ValuePublisher.Command<Table<S, E>>> publisher(
      LongSupplier term, Consumer<S> onEarlierData) {
    return ValuePublisher.create(
        pieces,
        system ->
            new TableEditor<>(
                this, term, onEarlierData, MessageSizes.of(system.settings().config()).limit()),
        share -> {});
  }

  public String prefix() {
    return pieces.table().prefix();
  }

  /**
   * Updates this speaker's copy of the table by reading from a majority of the cluster members. The
   * stage completes normally even if the reads time out.
   */
  public CompletionStage<Done> refresh(ActorSystem<?> system) {
    Replicator.ReadConsistency majority = new Replicator.ReadMajority(ReplicatedTable.TIMEOUT);
    Stream<String> parts = IntStream.range(0, Table.PARTS).mapToObj(String::valueOf);
    return pieces
        .table()
        .read(
            system,
            Stream.concat(Stream.of(MultipartValue.HEAD), parts),
            majority,
            (name, bytes) -> {})
        .handle((all, failure) -> Done.getInstance());
  }

  /**
   * Returns an actor that first updates this speaker's copy of the table from a majority of the
   * cluster members, and then passes the table to the listener whenever it changes. The update is
   * needed because the copy that the node's previous speaker process left on disk may be stale.
   */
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

  /**
   * Returns an actor that passes the table to the listener whenever it has changed and all its
   * parts have arrived.
   */
  public Behavior<?> follow(Consumer<Table<S, E>> listener) {
    AtomicReference<Table.@Nullable Head<S>> head = new AtomicReference<>();
    Map<Integer, Table.Part<E>> parts = new TreeMap<>();
    UnaryOperator<Optional<Table<S, E>>> join =
        last ->
            Optional.ofNullable(head.get())
                .flatMap(known -> Table.join(known, parts.values()))
                .filter(table -> !last.equals(Optional.of(table)));
    return new ValueFollower<>(
            pieces.table(),
            pieces.decoder(
                head::set,
                (number, part) -> parts.merge(number, part, (old, next) -> next.sharing(old))),
            join)
        .follow(listener);
  }
}
