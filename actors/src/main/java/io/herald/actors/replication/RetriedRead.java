package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An actor that reads a value in Akka Distributed Data from a majority of the cluster members, and
 * retries until they respond. Gossip would deliver the value too, but a speaker that waits for
 * gossip cannot tell a late value from one that does not exist.
 */
public final class RetriedRead {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(16);

  private RetriedRead() {}

  /**
   * Creates the actor, which stops after a successful read. Start it only when this speaker is a
   * cluster member.
   *
   * @param read starts one attempt with the given timeout. The timeout doubles after each failure,
   *     up to {@link #MAX_TIMEOUT}, so that slow members can eventually respond in time.
   * @param done receives the value on the actor's thread, when the local replica has it too
   */
  public static <T> Behavior<Optional<T>> create(
      Function<Duration, CompletionStage<T>> read, Consumer<T> done) {
    return Behaviors.setup(
        context -> {
          pipe(context, read.apply(ReplicatedTable.TIMEOUT));
          return waiting(read, done, ReplicatedTable.TIMEOUT);
        });
  }

  private static <T> Behavior<Optional<T>> waiting(
      Function<Duration, CompletionStage<T>> read, Consumer<T> done, Duration timeout) {
    return Behaviors.receive(
        (context, answer) -> {
          if (answer.isPresent()) {
            done.accept(answer.get());
            return Behaviors.stopped();
          }
          Duration longer = Collections.min(List.of(timeout.multipliedBy(2), MAX_TIMEOUT));
          var system = context.getSystem().classicSystem();
          pipe(context, Patterns.after(RETRY_DELAY, system, () -> read.apply(longer)));
          return waiting(read, done, longer);
        });
  }

  private static <T> void pipe(ActorContext<Optional<T>> context, CompletionStage<T> read) {
    context.pipeToSelf(read, (value, failure) -> Optional.ofNullable(value));
  }
}
