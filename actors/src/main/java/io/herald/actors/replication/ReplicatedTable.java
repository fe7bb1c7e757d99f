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
import io.herald.model.plan.PlanVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Named values with a copy on every speaker, each in its own register of bytes.
 *
 * <p>Akka's maps are not used because after a partition each side permanently prunes the entries of
 * the other side's members, so a returning node would remove them everywhere.
 *
 * @param prefix the prefix of the registers' keys
 */
public record ReplicatedTable(String prefix) {

  /** The timeout for requests to other members. */
  public static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(ReplicatedTable.class);

  /** The value of a name that was removed or not written yet. */
  static final byte[] NOTHING = {};

  /** Leaves room for four billion plans in a term, and for two billion terms. */
  private static final int SEQUENCE_BITS = 32;

  @FunctionalInterface
  interface Listener {
    /**
     * Receives a value that was written.
     *
     * @param bytes {@link #NOTHING} if it was removed
     * @throws IOException if the bytes cannot be decoded
     */
    void take(String name, byte[] bytes) throws IOException;
  }

  public Key<LWWRegister<byte[]>> key(String name) {
    return LWWRegisterKey.create(prefix + name);
  }

  /**
   * Writes a value. The highest version wins, regardless of clocks and the order of writes.
   *
   * @param consistency how many replicas must have it before {@code replyTo} is notified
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

  /** Writes a value that has a single writer. The highest count of writes wins. */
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

  /** Returns an actor that passes the current and all later values to the listener. */
  Behavior<?> follow(Listener listener) {
    return follow(listener, () -> {});
  }

  /** Like the other overload, but also runs {@code after} once for each batch. */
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
    /** Marks the end of a batch, since it is queued after the values in the mailbox. */
    READ
  }

  @SuppressWarnings("unchecked")
  static LWWRegister<byte[]> register(Replicator.Changed<?> changed) {
    return (LWWRegister<byte[]>) changed.dataValue();
  }

  /** Passes a value to the listener, unless another release wrote it in an unknown format. */
  void pass(Key<?> key, LWWRegister<byte[]> register, Listener listener) {
    try {
      listener.take(key.id().substring(prefix.length()), register.getValue());
    } catch (IOException | IllegalArgumentException e) {
      log.atWarn()
          .addKeyValue("key", key.id())
          .setCause(e)
          .log("a replicated value cannot be decoded");
    }
  }

  /**
   * Reads a value from the members, which also updates the local replica.
   *
   * @return empty if there is none; fails if too few members respond
   */
  public static <T extends ReplicatedData> CompletionStage<Optional<T>> read(
      ActorSystem<?> system, Key<T> key, Replicator.ReadConsistency consistency) {
    return AskPattern.<Replicator.Command, Replicator.GetResponse<T>>ask(
            DistributedData.get(system).replicator(),
            replyTo -> new Replicator.Get<>(key, consistency, replyTo),
            Collections.max(List.of(consistency.timeout(), TIMEOUT)).plus(TIMEOUT),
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
