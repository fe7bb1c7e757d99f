package io.herald.speaker.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.herald.bootstrap.settings.LogLevel;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Configures a speaker's logging in code, which avoids loading an XML parser at startup. */
public final class Logs {
  /** Minimum levels for libraries that log routine steps of no interest to an operator. */
  private static final Map<String, Level> LIBRARIES =
      Map.of(
          "akka",
          Level.WARN,
          // Connections close when a peer stops, which the cluster already logs.
          "akka.stream.Materializer",
          Level.ERROR,
          "akka.cluster.Cluster",
          Level.INFO,
          // It warns about every heartbeat that takes two thirds of the acceptable pause.
          "akka.remote.PhiAccrualFailureDetector",
          Level.ERROR,
          // It logs an error for each speaker that is down; Herald already names those.
          "akka.management.cluster.bootstrap.internal.HttpContactPointBootstrap",
          Level.OFF,
          "io.kubernetes.client",
          Level.WARN,
          "okhttp3",
          Level.WARN,
          "org.pcap4j",
          Level.WARN);

  private Logs() {}

  /** Logs JSON lines to standard output from now on, uncaught exceptions included. */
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
    }
    appender.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    // Logback has the same names, except for NONE.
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
