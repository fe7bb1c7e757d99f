package io.herald.model.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Separates the assertions about speed from those about correctness. Maven runs each integration
 * test with the tag {@code timed} twice. The first run, which is the only one in the gate, shares
 * the machine with other tests and is never repeated. It ignores the bounds on time, and checks
 * outages and lost requests against generous bounds. The second run checks the strict bounds, runs
 * alone, and is repeated if it misses one.
 *
 * <p>Maven would repeat that second run after any failure, so this extension makes every other
 * failure final.
 */
public final class TimeBounds implements BeforeEachCallback, TestWatcher {
  /**
   * How much longer an outage may last on a busy machine. The value is below 10 s, so that a test
   * still fails if a takeover has to wait for the Akka cluster, which takes at least that long.
   */
  private static final double BUSY_DELAY_MILLIS = 6000;

  private static final Map<String, Throwable> FINAL_FAILURES = new ConcurrentHashMap<>();

  private static final class MissedBound extends AssertionError {
    MissedBound(AssertionError cause) {
      super(cause.getMessage(), cause);
    }
  }

  /**
   * Runs assertions about speed, which hold only on an idle machine. Their failure counts only in
   * the run that checks the strict bounds, so use {@link #assertBelow} for anything that clients
   * lose.
   */
  public static void check(Runnable assertions) {
    try {
      assertions.run();
    } catch (AssertionError e) {
      if (areChecked()) {
        throw new MissedBound(e);
      }
    }
  }

  /**
   * Asserts that an amount of harm, such as a number of lost requests, is below two bounds.
   *
   * @param strict the bound on an idle machine
   * @param generous the bound in every run; choose it low enough that a real outage exceeds it
   */
  public static void assertBelow(String what, double actual, double strict, double generous) {
    assertThat(actual).as("%s", what).isLessThan(generous);
    check(() -> assertThat(actual).as("%s", what).isLessThan(strict));
  }

  /**
   * Asserts that an address was unanswered for less than a bound, or on a busy machine for at most
   * a few seconds longer.
   *
   * @param details what the client saw, for the failure's message
   */
  public static void assertOutageBelow(double millis, double strictMillis, Object details) {
    assertBelow(
        "milliseconds without an answer: " + details,
        millis,
        strictMillis,
        strictMillis + BUSY_DELAY_MILLIS);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    Throwable earlier = FINAL_FAILURES.get(context.getUniqueId());
    if (earlier != null) {
      throw new AssertionError("Only a test that has missed a bound on time is repeated", earlier);
    }
  }

  @Override
  public void testFailed(ExtensionContext context, Throwable failure) {
    if (areChecked() && (!(failure instanceof MissedBound) || failure.getSuppressed().length > 0)) {
      FINAL_FAILURES.putIfAbsent(context.getUniqueId(), failure);
    }
  }

  private static boolean areChecked() {
    return Boolean.getBoolean("herald.timed");
  }
}
