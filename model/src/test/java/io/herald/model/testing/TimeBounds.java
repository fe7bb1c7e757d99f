package io.herald.model.testing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Separates the assertions about speed from those about correctness. Maven runs each integration
 * test with the tag {@code timed} twice. The first run ignores its bounds on time, shares the
 * machine with other tests, and is never repeated. The second run checks the bounds, runs alone,
 * and is repeated if it misses one.
 *
 * <p>Maven would repeat that second run after any failure, so this extension makes every other
 * failure final.
 */
public final class TimeBounds implements BeforeEachCallback, TestWatcher {
  private static final Map<String, Throwable> FINAL_FAILURES = new ConcurrentHashMap<>();

  private static final class MissedBound extends AssertionError {
    MissedBound(AssertionError cause) {
      super(cause.getMessage(), cause);
    }
  }

  /**
   * Runs assertions that hold only on an idle machine. Their failure counts only in the run that
   * checks the bounds.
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
