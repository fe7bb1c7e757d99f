package io.herald.lab.bench.speakers;

import io.herald.lab.Checkout;
import io.herald.lab.network.SharedLibrary;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * The clock of a lab's speakers, which can run more slowly than the machine's. Many speakers on a
 * few cores then have as much CPU time in each of their seconds as on nodes of their own.
 *
 * @param slowdown how many real seconds one of the speakers' seconds lasts
 */
record SlowClock(int slowdown) {
  static final SlowClock REAL_TIME = new SlowClock(1);

  /** Returns the environment variables that give a process this clock. */
  Map<String, String> environment() {
    if (slowdown == 1) {
      return Map.of();
    }
    var library =
        SharedLibrary.compile(
            SlowClock.class, "slow-clock.c", Checkout.file("rig/lab/target/slow-clock.so"));
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "SLOW_CLOCK", Integer.toString(slowdown),
        "SLOW_CLOCK_FROM", Long.toString(Instant.now().getEpochSecond()));
  }

  /** Returns how long a duration of this clock really lasts. */
  Duration real(Duration slow) {
    return slow.multipliedBy(slowdown);
  }

  void sleep(Duration slow) {
    Sleep.during(real(slow));
  }

  /**
   * Returns this clock's time between two values of {@link System#nanoTime()}, rounded to 10 ms.
   */
  double seconds(long from, long to) {
    return Math.round((to - from) / 1e7 / slowdown) / 100.0;
  }

  double secondsSince(long from) {
    return seconds(from, System.nanoTime());
  }
}
