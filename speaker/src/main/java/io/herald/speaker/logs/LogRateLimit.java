package io.herald.speaker.logs;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.herald.runtime.threads.TokenBucket;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.event.KeyValuePair;

/**
 * Limits the rate of each logger's lines, so that a host on the network cannot fill the node's disk
 * or push other lines out of the log. The next line that passes has the field {@code dropped}, with
 * the number of lines that were left out. Thread-safe.
 */
final class LogRateLimit extends Filter<ILoggingEvent> {
  /**
   * The lines that a logger may write at once, which is enough for a takeover of 5,000 addresses.
   */
  static final int BURST = 10_000;

  static final int LINES_PER_SECOND = 10;

  private final LongSupplier nanoTime;
  private final Map<String, TokenBucket> buckets = new HashMap<>();
  private final Map<String, Long> dropped = new HashMap<>();

  LogRateLimit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    long now = nanoTime.getAsLong();
    String logger = event.getLoggerName();
    if (!buckets
        .computeIfAbsent(logger, unused -> new TokenBucket(LINES_PER_SECOND, BURST, now))
        .tryTake(now)) {
      dropped.merge(logger, 1L, Long::sum);
      return FilterReply.DENY;
    }
    Long count = dropped.remove(logger);
    if (count != null && event instanceof LoggingEvent line) {
      line.addKeyValuePair(new KeyValuePair("dropped", count));
    }
    return FilterReply.NEUTRAL;
  }
}
