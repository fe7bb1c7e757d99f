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

/**
 * A replicated value that may be too large for one message, such as the plan. It is stored in
 * several registers of Akka Distributed Data: a head with the data about the whole value, and
 * numbered parts that each fit into a message.
 */
public record MultipartValue<H, P>(ReplicatedTable table, Codec<H> heads, Codec<P> parts) {

  private static final String HEAD = "head";

  /**
   * The encoded head or one encoded part of a large replicated value, with the name of the register
   * to which it is written.
   */
  public record Piece(ReplicatedTable table, String name, byte[] bytes) {

    public String key() {
      return table.key(name).id();
    }

    /**
     * Returns the message that makes Akka's replicator write these bytes to their register.
     *
     * @param version the version of the plan or table to which the bytes belong. The write with the
     *     highest version wins
     * @param consistency how many replicas must have the write before {@code replyTo} is notified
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

  /**
   * Returns an actor that passes the replicated value's head and each of its numbered parts to the
   * listeners, at the start and whenever they change.
   */
  public Behavior<?> follow(Consumer<H> head, BiConsumer<Integer, P> part) {
    return table.follow(listener(head, part));
  }

  /**
   * Returns an actor that passes the replicated value's head and each of its numbered parts to the
   * listeners, at the start and whenever they change. After each group of changes that arrive
   * together, the actor runs {@code after}.
   */
  Behavior<?> follow(Consumer<H> head, BiConsumer<Integer, P> part, Runnable after) {
    return table.follow(listener(head, part), after);
  }

  /**
   * Decodes the register under {@code key}, which holds either the replicated value's head or one
   * of its numbered parts, and passes the result to the matching listener.
   */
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
