package io.herald.speaker.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.herald.speaker.settings.LogLevel;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Configures a speaker's logging in code, which avoids loading an XML parser at startup. */
public final class Logs {
  /**
   * The minimum log levels of libraries that log routine steps of no interest to an operator. They
   * do not apply at the levels debug and all.
   */
  private static final Map<String, Level> LIBRARIES =
      Map.of(
          "akka",
          Level.WARN,
          // This logger warns of each connection that a stopping peer closes. Akka Cluster already
          // logs that the peer has gone.
          "akka.stream.Materializer",
          Level.ERROR,
          "akka.cluster.Cluster",
          Level.INFO,
          // This logger warns of every Akka heartbeat that is late by two thirds of the acceptable
          // pause, which is no failure.
          "io.herald.bootstrap.internals.MemberFailureDetector",
          Level.ERROR,
          // This logger reports an error for each speaker that it cannot reach while this one looks
          // for a cluster. Herald logs those speakers itself.
          "akka.management.cluster.bootstrap.internal.HttpContactPointBootstrap",
          Level.OFF,
          "io.kubernetes.client",
          Level.WARN,
          "okhttp3",
          Level.WARN,
          "org.pcap4j",
          Level.WARN);

  private Logs() {}

  /**
   * Configures Logback to write JSON lines to standard output, and to log uncaught exceptions of
   * all threads.
   */
  public static void start(LogLevel level) {
    Thread.setDefaultUncaughtExceptionHandler(Logs::logUncaught);
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    var encoder = new JsonLineEncoder();
    encoder.setContext(context);
    encoder.start();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setContext(context);
    appender.setEncoder(encoder);
    boolean verbose = level == LogLevel.ALL || level == LogLevel.DEBUG;
    if (!verbose) {
      appender.addFilter(new BootstrapLogFilter());
      appender.addFilter(new LogRateLimit(System::nanoTime));
    }
    appender.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    // Map the level by its name. Logback has no level NONE, so that one gets the default, OFF.
    root.setLevel(Level.toLevel(level.name(), Level.OFF));
    if (!verbose) {
      LIBRARIES.forEach((name, min) -> atLeast(context.getLogger(name), min, root.getLevel()));
    }
  }

  private static void logUncaught(Thread thread, Throwable failure) {
    LoggerFactory.getLogger(Logs.class)
        .atError()
        .addKeyValue("thread", thread.getName())
        .setCause(failure)
        .log("a thread died of an uncaught exception");
  }

  private static void atLeast(Logger logger, Level min, Level root) {
    logger.setLevel(min.isGreaterOrEqual(root) ? min : root);
  }
}
