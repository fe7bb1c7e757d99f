package io.herald.speaker.logs;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;

/**
 * Drops the log lines that Akka repeats every few seconds until a speaker has joined a cluster.
 * Herald itself logs once what the speaker is waiting for.
 */
final class BootstrapLogFilter extends Filter<ILoggingEvent> {
  private static final List<String> REPEATED =
      List.of(
          "No coordinator found to register",
          "Trying to register to coordinator",
          "Couldn't join seed node",
          "Resolve attempt failed",
          "Received InitJoin",
          "Sending InitJoinAck");

  @Override
  public FilterReply decide(ILoggingEvent event) {
    return event.getLoggerName().startsWith("akka.")
            && REPEATED.stream().anyMatch(String.valueOf(event.getFormattedMessage())::contains)
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
