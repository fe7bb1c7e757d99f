package io.herald.kubernetes;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Captures what is logged at WARN and above until it is closed. */
public final class Logs implements AutoCloseable {

  private final Logger root = (Logger) LoggerFactory.getLogger("io");
  private final Level before = root.getLevel();
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

  public Logs() {
    root.setLevel(Level.INFO);
    root.setAdditive(false);
    appender.start();
    root.addAppender(appender);
  }

  /** Returns the warnings and errors logged so far. */
  public List<ILoggingEvent> complaints() {
    synchronized (appender) {
      return List.copyOf(appender.list).stream()
          .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
          .toList();
    }
  }

  public List<String> lines() {
    synchronized (appender) {
      return appender.list.stream().map(Logs::text).toList();
    }
  }

  /** A line with its fields. */
  public static String text(ILoggingEvent event) {
    return event.getFormattedMessage() + " " + event.getKeyValuePairs();
  }

  @Override
  public void close() {
    root.detachAppender(appender);
    root.setLevel(before);
    root.setAdditive(true);
  }
}
