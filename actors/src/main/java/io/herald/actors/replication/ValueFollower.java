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
 * @param registers decodes and keeps each changed register
 * @param join receives the listener's last value, and returns the one that replaces it, if that is
 *     complete
 * @param delay receives the listener's last value, and returns how long to wait for more changes
 */
record ValueFollower<T>(
    ReplicatedTable table,
    ReplicatedTable.Listener registers,
    UnaryOperator<Optional<T>> join,
    Function<Optional<T>, Duration> delay) {

  private enum Event {
    /** The changes that were in the mailbox when the first of them arrived have been handled. */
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
