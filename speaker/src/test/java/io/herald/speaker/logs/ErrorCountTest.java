package io.herald.speaker.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.speaker.settings.LogLevel;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ErrorCountTest {

  @Test
  void errors_ofEveryThread_areCountedByTheClassThatLogsThem() throws InterruptedException {
    var handler = Thread.getDefaultUncaughtExceptionHandler();
    Logs.start(LogLevel.INFO);
    try (var count = ErrorCount.begin()) {
      var log = LoggerFactory.getLogger("io.herald.some.Part");
      log.warn("no error");
      log.error("one");
      log.error("two", new IllegalStateException());
      var thread =
          new Thread(
              () -> {
                throw new NoClassDefFoundError("gone");
              });
      thread.start();
      thread.join();
      assertThat(count.errors()).containsEntry("Part", 2L).containsEntry("Logs", 1L).hasSize(2);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(handler);
    }
  }
}
