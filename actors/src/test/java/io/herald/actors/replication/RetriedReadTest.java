package io.herald.actors.replication;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class RetriedReadTest {
  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString("akka.actor.provider = local"));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void membersAreSlow_theTimeoutGrowsUpToALimit_untilTheyRespond() {
    List<Long> timeouts = new CopyOnWriteArrayList<>();
    var result = new CompletableFuture<String>();

    kit.spawn(
        RetriedRead.<String>create(
            timeout -> {
              timeouts.add(timeout.toSeconds());
              return timeouts.size() < 6
                  ? CompletableFuture.failedFuture(new TimeoutException())
                  : CompletableFuture.completedFuture("plan");
            },
            result::complete));

    assertThat(result).succeedsWithin(TIMEOUT).isEqualTo("plan");
    assertThat(timeouts).containsExactly(1L, 2L, 4L, 8L, 16L, 16L);
  }

  @Test
  void attemptThrows_theNextOneIsStarted() {
    var result = new CompletableFuture<String>();

    kit.spawn(
        RetriedRead.<String>ofAttempts(
            attempt -> {
              if (attempt == 0) {
                throw new IllegalStateException("not a member");
              }
              return CompletableFuture.completedFuture("plan");
            },
            result::complete));

    assertThat(result).succeedsWithin(TIMEOUT).isEqualTo("plan");
  }
}
