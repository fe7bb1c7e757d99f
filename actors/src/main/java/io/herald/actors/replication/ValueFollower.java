package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The actor that follows one replicated value. It calls the listener once for each group of changes
 * that arrive together.
 *
 * @param registers receives each changed register, and stores its decoded content for {@code join}
 * @param join builds the value from the stored registers, given the value that the listener got
 *     last. It returns empty if the new value is incomplete or unchanged
 * @param delay returns how long to collect further changes before {@code join} is called, given the
 *     value that the listener got last
 */
record ValueFollower<T>(
    ReplicatedTable table,
    ReplicatedTable.Listener registers,
    UnaryOperator<Optional<T>> join,
    Function<Optional<T>, Duration> delay) {

  private enum Event {
    /**
     * The actor sends this to itself on the first change. It queues behind the changes that are
     * already in the mailbox, and so marks the end of that group.
     */
    BATCH_END,
    DELAY_END
  }

  ValueFollower(
      ReplicatedTable table, ReplicatedTable.Listener registers, UnaryOperator<Optional<T>> join) {
    this(table, registers, join, last -> Duration.ZERO);
  }

  /** Returns a follower that only passes each changed register to the listener. */
  static Behavior<?> ofRegisters(ReplicatedTable table, ReplicatedTable.Listener listener) {
    return new ValueFollower<>(table, listener, last -> Optional.empty()).follow(unused -> {});
  }

  Behavior<Object> follow(Consumer<T> listener) {
    return Behaviors.setup(
        context -> {
          DistributedData.get(context.getSystem())
              .replicator()
              .tell(new Replicator.Subscribe<>(table.key("*"), context.getSelf().narrow()));
          return Behaviors.withTimers(
              timers -> following(timers, listener, Optional.empty(), false));
        });
  }

  private Behavior<Object> following(
      TimerScheduler<Object> timers, Consumer<T> listener, Optional<T> last, boolean inBatch) {
    return Behaviors.receive(
        (context, message) -> {
          if (message instanceof Replicator.Changed<?> changed) {
            table.pass(changed.key(), ReplicatedTable.register(changed), registers);
            if (!inBatch) {
              context.getSelf().tell(Event.BATCH_END);
            }
            return following(timers, listener, last, true);
          }
          Optional<T> next = Optional.empty();
          if (message == Event.DELAY_END || delay.apply(last).isZero()) {
            next = join.apply(last);
            next.ifPresent(listener);
          } else if (!timers.isTimerActive(Event.DELAY_END)) {
            timers.startSingleTimer(Event.DELAY_END, delay.apply(last));
          }
          return following(
              timers, listener, next.or(() -> last), inBatch && message != Event.BATCH_END);
        });
  }
}
