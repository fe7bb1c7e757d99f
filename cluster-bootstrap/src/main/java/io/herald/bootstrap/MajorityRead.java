package io.herald.bootstrap;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads replicated data from a majority of the members, retrying until they respond. Gossip also
 * delivers the data, but cannot distinguish late data from data that does not exist.
 */
final class MajorityRead {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private MajorityRead() {}

  /**
   * Creates the actor, which stops after a successful read. Start it once this node is a member.
   *
   * @param done called on the actor's thread when this node's replica has the data
   */
  static <T> Behavior<Optional<T>> create(Supplier<CompletionStage<T>> read, Consumer<T> done) {
    return Behaviors.setup(
        context -> {
          pipe(context, read.get());
          return Behaviors.receiveMessage(
              answer -> {
                if (answer.isEmpty()) {
                  var system = context.getSystem().classicSystem();
                  pipe(context, Patterns.after(RETRY_DELAY, system, read::get));
                  return Behaviors.same();
                }
                done.accept(answer.get());
                return Behaviors.stopped();
              });
        });
  }

  private static <T> void pipe(ActorContext<Optional<T>> context, CompletionStage<T> read) {
    context.pipeToSelf(read, (value, failure) -> Optional.ofNullable(value));
  }
}
