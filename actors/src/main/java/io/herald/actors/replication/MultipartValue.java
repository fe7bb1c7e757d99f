package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import io.herald.actors.serialization.Codec;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A replicated value that may be too large for one message, such as the plan. It is stored in
 * several registers of Akka Distributed Data: a head with the data about the whole value, and
 * numbered parts that each fit into a message.
 *
 * @param whole whether speakers use a version only once they have all its parts. If so, the head is
 *     written after the speakers have confirmed the parts, or after a timeout. Otherwise each part
 *     takes effect as it arrives
 */
public record MultipartValue<H, P>(
    ReplicatedTable table, Codec<H> heads, Codec<P> parts, boolean whole) {

  static final String HEAD = "head";

  /** The encoded head or one encoded part, with the name of its register. */
  public record Piece(String name, byte[] bytes) {}

  public Key<LWWRegister<byte[]>> headKey() {
    return table.key(HEAD);
  }

  public Piece head(H head) {
    return new Piece(HEAD, heads.write(head));
  }

  public Piece part(int number, P part) {
    return new Piece(String.valueOf(number), parts.write(part));
  }

  /** Returns an actor that passes on the head and each part, at the start and when they change. */
  public Behavior<?> follow(Consumer<H> head, BiConsumer<Integer, P> part) {
    return ValueFollower.ofRegisters(table, decoder(head, part));
  }

  /** Returns a listener that decodes each register, and passes it on as the head or as a part. */
  ReplicatedTable.Listener decoder(Consumer<H> head, BiConsumer<Integer, P> part) {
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
