package io.herald.actors.replication;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * An actor that reads a value in Akka Distributed Data from other cluster members, and retries
 * until they respond. Gossip would deliver the value too, but a speaker that waits for gossip
 * cannot tell a late value from one that does not exist.
 */
public final class RetriedRead {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private static final int MAX_DOUBLINGS = 4;

  private RetriedRead() {}

  /**
   * Creates the actor, which stops after a successful read. Start it only when this speaker is a
   * cluster member.
   *
   * @param read starts one attempt with the given timeout. The timeout doubles after each failure,
   *     up to 16 seconds, so that slow members can eventually respond in time.
   * @param done receives the value on the actor's thread, when the local replica has it too
   */
  public static <T> Behavior<Optional<T>> create(
      Function<Duration, CompletionStage<T>> read, Consumer<T> done) {
    return Behaviors.setup(
        context -> {
          var system = context.getSystem().classicSystem();
          return ofAttempts(
              attempt ->
                  attempt == 0
                      ? read.apply(timeout(0))
                      : Patterns.after(RETRY_DELAY, system, () -> read.apply(timeout(attempt))),
              done);
        });
  }

  private static Duration timeout(int attempt) {
    return ReplicatedTable.TIMEOUT.multipliedBy(1L << Math.min(attempt, MAX_DOUBLINGS));
  }

  /** Creates an actor that starts the attempts 0, 1, 2 and so on, until one of them succeeds. */
  static <T> Behavior<Optional<T>> ofAttempts(
      IntFunction<CompletionStage<T>> read, Consumer<T> done) {
    return attempt(0, read, done);
  }

  private static <T> Behavior<Optional<T>> attempt(
      int number, IntFunction<CompletionStage<T>> read, Consumer<T> done) {
    return Behaviors.setup(
        context -> {
          // The attempt starts inside a stage, so that it is also retried if it throws at once.
          context.pipeToSelf(
              CompletableFuture.completedStage(number).thenCompose(read::apply),
              (value, failure) -> Optional.ofNullable(value));
          return Behaviors.receiveMessage(
              answer -> {
                answer.ifPresent(done);
                return answer.isPresent() ? Behaviors.stopped() : attempt(number + 1, read, done);
              });
        });
  }
}
