package io.herald.cluster;

import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Prints a test's measurements, on lines that begin with {@code figure:}. The figures are
 * informational: the limits that tests assert are far above the targets, because the machine may be
 * busy.
 */
final class Figures {
  private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);

  private Figures() {}

  static void print(String what, String value) {
    System.out.println("figure: " + what + ": " + value);
  }

  /**
   * Waits for a condition, and prints how long that took.
   *
   * @param since the start of the measurement and of the limit, as {@link System#nanoTime()}
   * @return whether the condition was met within the limit
   */
  static boolean timeUntil(String what, long since, Duration limit, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - since > limit.toNanos() || Thread.currentThread().isInterrupted()) {
        print(what, "not within " + limit.toSeconds() + " s");
        return false;
      }
      Sleep.during(BETWEEN_CHECKS);
    }
    print(what, seconds(Duration.ofNanos(System.nanoTime() - since)));
    return true;
  }

  static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
  }
}
