package io.herald.speaker.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/**
 * A Logback appender that counts the logged errors by logger, for the metric {@code
 * herald_errors_total}. Every failure of a thread or an actor is logged, in Herald or in a library,
 * so the metric covers them all. Thread-safe.
 */
public final class ErrorCount extends UnsynchronizedAppenderBase<ILoggingEvent>
    implements AutoCloseable {

  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
  private final Logger root;

  private ErrorCount(LoggerContext context) {
    setContext(context);
    root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  }

  public static ErrorCount begin() {
    ErrorCount count = new ErrorCount((LoggerContext) LoggerFactory.getILoggerFactory());
    count.start();
    count.root.addAppender(count);
    return count;
  }

  /** Returns the number of logged errors for each logger, by the simple name of its class. */
  public Map<String, Long> errors() {
    Map<String, Long> errors = new TreeMap<>();
    counts.forEach((name, count) -> errors.put(name, count.sum()));
    return errors;
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
      String name = event.getLoggerName();
      counts
          .computeIfAbsent(name.substring(name.lastIndexOf('.') + 1), unused -> new LongAdder())
          .increment();
    }
  }

  @Override
  public void close() {
    root.detachAppender(this);
    stop();
  }
}
