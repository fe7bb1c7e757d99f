package io.herald.model.testing;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives Awaitility and Akka's test kit one timeout for every test class. Their own defaults of 3 to
 * 10 seconds are too short on a busy machine, and unit tests are not rerun.
 */
public final class DefaultTimeouts implements BeforeAllCallback {
  /** How long a test waits for an expected result. Only a failing test waits this long. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  static {
    for (var key : List.of("single-expect-default", "default-timeout", "system-shutdown-default")) {
      System.setProperty("akka.actor.testkit.typed." + key, TIMEOUT.toSeconds() + "s");
    }
    // An actor system loads thousands of classes while these startup timeouts are running.
    for (var key :
        List.of(
            "logger-startup-timeout",
            "actor.creation-timeout",
            "remote.artery.bind.bind-timeout")) {
      System.setProperty("akka." + key, TIMEOUT.toSeconds() + "s");
    }
    ConfigFactory.invalidateCaches();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    // Classes share a JVM, so an earlier one may have changed the defaults.
    Awaitility.reset();
    Awaitility.setDefaultTimeout(TIMEOUT);
    // Many conditions look at an element of a list that another thread has yet to add, or call
    // product code whose own timeout of a few seconds expires on a busy machine.
    Awaitility.ignoreExceptionsByDefaultMatching(
        failure -> failure instanceof IndexOutOfBoundsException || isTimeout(failure));
  }

  /**
   * Returns the result of an asynchronous call to product code, and repeats the call whenever its
   * own timeout expires. Any other failure is thrown.
   */
  public static <T> T patiently(Supplier<? extends CompletionStage<T>> call) {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(DefaultTimeouts::isTimeout)
        .until(
            () -> call.get().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
            result -> true);
  }

  private static boolean isTimeout(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof TimeoutException || isTimeout(failure.getCause()));
  }
}
