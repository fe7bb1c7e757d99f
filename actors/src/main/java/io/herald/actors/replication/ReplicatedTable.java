package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.plan.PlanVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Values by name, with a copy on every speaker: a register of bytes for each.
 *
 * <p>This is not one of Akka's maps: after a cut each side removes the entries of the other side's
 * members for good, so a node that returned would remove them for everybody.
 *
 * @param prefix the prefix of the registers' keys
 */
public record ReplicatedTable(String prefix) {

  /** How long to wait for the members when they are asked for a value. */
  public static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(ReplicatedTable.class);

  /** The value of a name that was removed or not written yet. */
  static final byte[] NOTHING = {};

  /** Leaves room for four billion plans in a term, and for two billion terms. */
  private static final int SEQUENCE_BITS = 32;

  @FunctionalInterface
  interface Listener {
    /**
     * Takes a value that was written.
     *
     * @param bytes {@link #NOTHING} when it was removed
     * @throws IOException when the bytes are not understood
     */
    void take(String name, byte[] bytes) throws IOException;
  }

  public Key<LWWRegister<byte[]>> key(String name) {
    return LWWRegisterKey.create(prefix + name);
  }

  /**
   * Writes a value whose newest version stays, whoever writes last and whatever the time is.
   *
   * @param consistency how many replicas must have it before {@code replyTo} is told
   */
  public Replicator.Update<LWWRegister<byte[]>> write(
      SelfUniqueAddress self,
      String name,
      PlanVersion version,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    long timestamp = version.term() << SEQUENCE_BITS | version.sequence();
    return write(self, name, (before, value) -> timestamp, bytes, consistency, replyTo);
  }

  /** Writes a value that only one speaker writes: the one that was written most often stays. */
  Replicator.Update<LWWRegister<byte[]>> write(
      SelfUniqueAddress self,
      String name,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return write(self, name, (before, value) -> before + 1, bytes, consistency, replyTo);
  }

  private Replicator.Update<LWWRegister<byte[]>> write(
      SelfUniqueAddress self,
      String name,
      LWWRegister.Clock<byte[]> clock,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return new Replicator.Update<>(
        key(name),
        LWWRegister.create(self, NOTHING, clock),
        consistency,
        replyTo,
        register -> register.withValue(self, bytes, clock));
  }

  /** Passes on what is written, the present values first. */
  Behavior<?> follow(Listener listener) {
    return follow(listener, () -> {});
  }

  /** The same, and runs {@code after} once for all values that came together. */
  Behavior<?> follow(Listener listener, Runnable after) {
    return Behaviors.<Object>setup(
        context -> {
          DistributedData.get(context.getSystem())
              .replicator()
              .tell(new Replicator.Subscribe<>(key("*"), context.getSelf().narrow()));
          AtomicBoolean due = new AtomicBoolean();
          return Behaviors.receiveMessage(
              message -> {
                if (message instanceof Replicator.Changed<?> changed) {
                  pass(changed.key(), register(changed), listener);
                  if (!due.getAndSet(true)) {
                    context.getSelf().tell(Mailbox.READ);
                  }
                } else if (message == Mailbox.READ) {
                  due.set(false);
                  after.run();
                }
                return Behaviors.same();
              });
        });
  }

  private enum Mailbox {
    /** Comes behind the values that were waiting. */
    READ
  }

  @SuppressWarnings("unchecked")
  private static LWWRegister<byte[]> register(Replicator.Changed<?> changed) {
    return (LWWRegister<byte[]>) changed.dataValue();
  }

  /** Passes on one value, unless another release wrote it in a form that this one does not know. */
  void pass(Key<?> key, LWWRegister<byte[]> register, Listener listener) {
    try {
      listener.take(key.id().substring(prefix.length()), register.getValue());
    } catch (IOException | IllegalArgumentException e) {
      log.atWarn()
          .addKeyValue("key", key.id())
          .setCause(e)
          .log("a replicated value is not understood");
    }
  }

  /**
   * Asks members for a value; this node's replica then has it too.
   *
   * @return empty when there is none; fails when too few have answered
   */
  public static <T extends ReplicatedData> CompletionStage<Optional<T>> read(
      ActorSystem<?> system, Key<T> key, Replicator.ReadConsistency consistency) {
    return AskPattern.<Replicator.Command, Replicator.GetResponse<T>>ask(
            DistributedData.get(system).replicator(),
            replyTo -> new Replicator.Get<>(key, consistency, replyTo),
            TIMEOUT.multipliedBy(2),
            system.scheduler())
        .thenApply(
            response -> {
              if (response instanceof Replicator.GetSuccess<T> success) {
                return Optional.of(success.get(key));
              } else if (response instanceof Replicator.NotFound<T>) {
                return Optional.empty();
              }
              throw new IllegalStateException("too few members have answered: " + response);
            });
  }
}
