package io.herald.speaker.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Keeps the simulated speakers from logging. With {@code -Dsimulation.trace=true}, their log is
 * printed instead, between the events of the {@link Timeline}.
 */
final class Trace extends TurboFilter {
  static final boolean ON = Boolean.getBoolean("simulation.trace");

  private static final ThreadLocal<Boolean> SIMULATING = ThreadLocal.withInitial(() -> false);

  static {
    ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new Trace());
  }

  private Trace() {}

  /** Runs an action whose log is that of simulated speakers. */
  static void simulating(Runnable action) {
    SIMULATING.set(true);
    try {
      action.run();
    } finally {
      SIMULATING.set(false);
    }
  }

  @SuppressWarnings("SystemOut")
  static void print(String line) {
    System.out.println(line);
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
    if (!SIMULATING.get()) {
      return FilterReply.NEUTRAL;
    }
    return ON && level.isGreaterOrEqual(Level.INFO) ? FilterReply.ACCEPT : FilterReply.DENY;
  }
}
