package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.PlanVersion;
import java.util.function.Consumer;

/**
 * A value that the allocator replicates in one register. Speakers do not need it at once, so it is
 * written without a {@link ValuePublisher}, which would wait for confirmations and notify them.
 *
 * @param none the value that the writer treats as already sent, before its first term
 */
public record SingleValue<T>(ReplicatedTable table, String name, Codec<T> codec, T none) {

  public static final SingleValue<NodeList> NODE_LIST =
      new SingleValue<>(
          new ReplicatedTable("nodes-"), "list", ReplicatedCodecs.NODE_LIST, NodeList.NONE);

  /** Returns an actor that passes the current value, and every later one, to the listener. */
  public Behavior<?> follow(Consumer<T> listener) {
    return ValueFollower.ofRegisters(
        table, (register, bytes) -> listener.accept(codec.read(bytes)));
  }

  /** Writes the value for one allocator. Not thread-safe. */
  public static final class Writer<T> {
    private final ActorSystem<?> system;
    private final SingleValue<T> target;
    private T last;
    private PlanVersion version = PlanVersion.NONE;

    public Writer(ActorSystem<?> system, SingleValue<T> target) {
      this.system = system;
      this.target = target;
      last = target.none();
    }

    /**
     * Sends the value to all responsive speakers, unless it was the last one sent in this term of
     * the Lease. The other speakers get it later by gossip.
     */
    public void publish(long term, T value) {
      if (term != version.term() || !value.equals(last)) {
        last = value;
        version = new PlanVersion(term, version.sequence() + 1);
        target
            .table()
            .write(
                system,
                target.name(),
                version,
                target.codec().write(value),
                LiveMembers.of(system).write(ReplicatedTable.TIMEOUT),
                system.ignoreRef());
      }
    }
  }
}
