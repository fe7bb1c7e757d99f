package io.herald.speaker.logs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class LogRateLimitTest {
  private long now;
  private final LogRateLimit limit = new LogRateLimit(() -> now);

  private static LoggingEvent line(String logger) {
    var line = new LoggingEvent();
    line.setLoggerName(logger);
    return line;
  }

  @Test
  void floodOfOneLogger_isCut_andCounted_whileOtherLoggersWrite() {
    long written =
        Stream.generate(() -> limit.decide(line("flood")))
            .limit(LogRateLimit.BURST + 7)
            .filter(FilterReply.NEUTRAL::equals)
            .count();
    assertThat(written).isEqualTo(LogRateLimit.BURST);
    assertThat(limit.decide(line("other"))).isEqualTo(FilterReply.NEUTRAL);

    now += Duration.ofSeconds(1).toNanos();
    var next = line("flood");

    assertThat(limit.decide(next)).isEqualTo(FilterReply.NEUTRAL);
    assertThat(next.getKeyValuePairs()).containsExactly(new KeyValuePair("dropped", 7L));
  }
}
