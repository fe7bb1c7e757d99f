package io.herald.model.testing;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;

/**
 * Fails a test for which the machine lacks something, so that a green build has run every test that
 * it selected.
 */
public final class Prerequisites {
  private static final String SKIP_MISSING = "herald.skip-missing";

  private Prerequisites() {}

  /**
   * Fails with the advice if something is missing, or skips the test if the system property {@value
   * #SKIP_MISSING} is set.
   */
  public static void require(boolean present, String advice) {
    Assumptions.assumeFalse(condition(present, advice).isDisabled(), advice);
  }

  /** Does the same as {@link #require} in a JUnit condition. */
  public static ConditionEvaluationResult condition(boolean present, String advice) {
    if (!present && !Boolean.getBoolean(SKIP_MISSING)) {
      throw new IllegalStateException(
          "This test cannot run here: %s. bin/test installs what the tests need, and -D%s skips such tests."
              .formatted(advice, SKIP_MISSING));
    }
    return present
        ? ConditionEvaluationResult.enabled("nothing is missing")
        : ConditionEvaluationResult.disabled(advice);
  }
}
