package io.herald.model.testing;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a test class that creates namespaces, for which root is one of the {@link Prerequisites}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsRoot.Check.class)
public @interface NeedsRoot {
  /**
   * Checks the user before any callback of the class runs, so that nothing has to be cleaned up.
   */
  final class Check implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return Prerequisites.condition(
          "root".equals(System.getProperty("user.name")), "network namespaces need root");
    }
  }
}
