package io.herald.speaker.http;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.management.javadsl.LivenessCheckSetup;
import akka.management.javadsl.ReadinessCheckSetup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The health checks behind {@code /ready} and {@code /alive}.
 *
 * <p>A speaker is ready if it is a cluster member (Akka's own check) and every readiness condition
 * of the {@link StateRegistry} holds. It is alive if every liveness condition holds and the root
 * actor answers, which shows that the dispatcher and the scheduler work. Liveness does not depend
 * on the cluster or the API server, because losing them is no reason to restart a speaker that
 * announces addresses.
 */
public final class Health {
  private static final Logger log = LoggerFactory.getLogger(Health.class);
  private static final Duration PING_TIMEOUT = Duration.ofMillis(1500);

  private Health() {}

  public static ReadinessCheckSetup readiness(StateRegistry state) {
    var lastLogged = new AtomicReference<Map<String, String>>(Map.of());
    return ReadinessCheckSetup.create(
        system -> List.of(() -> CompletableFuture.completedFuture(ready(state, lastLogged))));
  }

  /**
   * Returns the checks behind {@code /alive}: all liveness conditions must hold, and the root actor
   * must reply within {@link #PING_TIMEOUT}.
   *
   * @param ping creates the message for the root actor from the reference to reply to
   */
  public static <T> LivenessCheckSetup liveness(
      StateRegistry state, Function<ActorRef<Boolean>, T> ping) {
    return LivenessCheckSetup.create(system -> List.of(alive(state), () -> answers(system, ping)));
  }

  /**
   * Returns whether all readiness conditions hold. Logs the failing conditions whenever they
   * change, so that the last such log line explains why a rolling update is stalled.
   */
  private static boolean ready(
      StateRegistry state, AtomicReference<Map<String, String>> lastLogged) {
    var problems = state.notReady();
    if (!problems.equals(lastLogged.getAndSet(problems))) {
      log.atInfo()
          .addKeyValue("problems", problems)
          .log(problems.isEmpty() ? "ready" : "not ready");
    }
    return problems.isEmpty();
  }

  private static Supplier<CompletionStage<Boolean>> alive(StateRegistry state) {
    return () -> {
      var problems = state.notAlive();
      if (!problems.isEmpty()) {
        log.atError().addKeyValue("problems", problems).log("not alive");
      }
      return CompletableFuture.completedFuture(problems.isEmpty());
    };
  }

  @SuppressWarnings("unchecked") // Akka's classic API has no type for the root actor's messages.
  private static <T> CompletionStage<Boolean> answers(
      akka.actor.ActorSystem classic, Function<ActorRef<Boolean>, T> ping) {
    var system = (ActorSystem<T>) akka.actor.typed.javadsl.Adapter.toTyped(classic);
    return AskPattern.ask(system, ping::apply, PING_TIMEOUT, system.scheduler());
  }
}
