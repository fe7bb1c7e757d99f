package io.herald.speaker.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.Address;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log of a real speaker that cannot reach the others. */
@Tag("actors")
@Tag("slow")
class FormingLogTest {

  private final Loopback network = new Loopback();
  private final List<Logger> loggers =
      Stream.of("io.herald.bootstrap.forming", "akka.cluster.sharding")
          .map(name -> (Logger) LoggerFactory.getLogger(name))
          .toList();
  private final Queue<ILoggingEvent> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          lines.add(line);
        }
      };

  @BeforeEach
  void listen() {
    appender.setContext(loggers.get(0).getLoggerContext());
    appender.start();
    for (Logger logger : loggers) {
      logger.addAppender(appender);
      logger.setLevel(Level.INFO);
    }
  }

  @AfterEach
  void stopListening() {
    for (Logger logger : loggers) {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }
  }

  @Test
  void portsAreClosed_heraldNamesEach_andAkkasWarningsAreDropped() {
    var settings = network.settings("herald.cluster.missing-node-grace = 1s", 1, 1, 2);
    try (var speaker = new SpeakerThread(settings)) {
      awaitLine("without 127.0.0.2: no answer on TCP port " + network.managementPort());
      await().until(() -> speaker.process().context().state().notReady().isEmpty());

      var seed = new Address("akka", AkkaConfig.SYSTEM, Loopback.host(2), network.meshPort());
      speaker.process().rejoin(Set.of(seed), "test");

      awaitLine("waiting for a connection to TCP port " + network.meshPort() + " of 127.0.0.2");
      awaitLine("No coordinator found");
    }
    var filter = new BootstrapLogFilter();
    assertThat(lines)
        .filteredOn(line -> filter.decide(line) != FilterReply.DENY)
        .extracting(ILoggingEvent::getFormattedMessage)
        .noneMatch(message -> message.contains("to register"))
        .anyMatch(message -> message.startsWith("waiting for"));
  }

  private void awaitLine(String text) {
    await().until(() -> lines.stream().anyMatch(line -> line.getFormattedMessage().contains(text)));
  }
}
