package io.herald.speaker;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("actors")
class DispatchersTest {
  private static final int BUSY_TASKS = 16;

  /** A busy dispatcher must accept work from other threads, such as timers and health checks. */
  @ParameterizedTest
  @ValueSource(strings = {"akka.actor.default-dispatcher", "akka.actor.internal-dispatcher"})
  void neverIdle_stillRunsWorkFromOtherThreads(String name) {
    var kit =
        ActorTestKit.create(ConfigFactory.parseResources("herald-akka.conf").withOnlyPath(name));
    Executor dispatcher = kit.system().dispatchers().lookup(DispatcherSelector.fromConfig(name));
    var done = new CompletableFuture<Boolean>();
    try {
      for (int i = 0; i < BUSY_TASKS; i++) {
        keepBusy(dispatcher, done);
      }

      dispatcher.execute(() -> done.complete(true));

      assertThat(done).succeedsWithin(TIMEOUT);
    } finally {
      done.complete(false);
      kit.shutdownTestKit();
    }
  }

  private static void keepBusy(Executor dispatcher, CompletableFuture<Boolean> done) {
    if (!done.isDone()) {
      dispatcher.execute(() -> keepBusy(dispatcher, done));
    }
  }
}
