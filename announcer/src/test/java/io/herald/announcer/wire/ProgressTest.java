package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.packets.link.SenderThread;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class ProgressTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private final CountDownLatch release = new CountDownLatch(1);
  private final SenderThread thread = new SenderThread(now -> Long.MAX_VALUE);

  @BeforeEach
  void start() {
    thread.start();
  }

  @AfterEach
  void end() {
    release.countDown();
    thread.close();
  }

  @Test
  void problem_threadWaits_isNone() {
    await().until(() -> thread.loop().problem(Duration.ZERO).isEmpty());

    assertThat(thread.loop().problem(LONG)).isEmpty();
  }

  @Test
  void problem_oneCommandTakesTooLong_namesTheThread() {
    thread.execute(this::hang);

    await()
        .untilAsserted(
            () ->
                assertThat(thread.loop().problem(Duration.ofMillis(20)))
                    .startsWith("wire-announcer has been stuck for "));
    assertThat(thread.loop().problem(LONG)).isEmpty();
  }

  @Test
  void commandThrowsAnError_laterCommandsStillRun() {
    thread.execute(
        () -> {
          throw new LinkageError("a test");
        });
    thread.execute(release::countDown);

    await().until(() -> release.getCount() == 0);
  }

  private void hang() {
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
