package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.serialization.Codec;
import io.herald.model.plan.PlanVersion;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A large replicated value, split into a head and parts that each fit into a message. */
public record PartedTable<H, P>(ReplicatedTable table, Codec<H> heads, Codec<P> parts) {

  private static final String HEAD = "head";

  /** The head or a part, ready to be written. */
  public record Piece(ReplicatedTable table, String name, byte[] bytes) {

    public String key() {
      return table.key(name).id();
    }

    /**
     * Returns the update that writes this piece.
     *
     * @param version the version of the whole value; the newest version wins
     * @param consistency how many replicas must have it before {@code replyTo} is notified
     */
    public Replicator.Update<LWWRegister<byte[]>> update(
        SelfUniqueAddress self,
        PlanVersion version,
        Replicator.WriteConsistency consistency,
        ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
      return table.write(self, name, version, bytes, consistency, replyTo);
    }
  }

  public Key<LWWRegister<byte[]>> headKey() {
    return table.key(HEAD);
  }

  Key<LWWRegister<byte[]>> partKey(int number) {
    return table.key(String.valueOf(number));
  }

  public Piece head(H head) {
    return new Piece(table, HEAD, heads.write(head));
  }

  public Piece part(int number, P part) {
    return new Piece(table, String.valueOf(number), parts.write(part));
  }

  /** Returns an actor that passes the current and all later heads and parts to the listeners. */
  public Behavior<?> follow(Consumer<H> head, BiConsumer<Integer, P> part) {
    return table.follow(listener(head, part));
  }

  /** Like the other overload, but also runs {@code after} once for each batch. */
  Behavior<?> follow(Consumer<H> head, BiConsumer<Integer, P> part, Runnable after) {
    return table.follow(listener(head, part), after);
  }

  /** Decodes a head or a part, and passes it to its listener. */
  void pass(
      Key<LWWRegister<byte[]>> key,
      LWWRegister<byte[]> register,
      Consumer<H> head,
      BiConsumer<Integer, P> part) {
    table.pass(key, register, listener(head, part));
  }

  private ReplicatedTable.Listener listener(Consumer<H> head, BiConsumer<Integer, P> part) {
    return (name, bytes) -> {
      if (bytes.length == 0) {
        return;
      }
      if (name.equals(HEAD)) {
        head.accept(heads.read(bytes));
      } else {
        part.accept(Integer.parseInt(name), parts.read(bytes));
      }
    };
  }
}
