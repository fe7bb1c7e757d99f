package io.herald.lab.invariants;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Names the logged errors and the exits of speakers that a test, or each test of a class, provokes
 * on purpose.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
public @interface ExpectedFaults {
  String INVALID_CONFIGURATION = "invalid configuration";
  String EXIT = "has exited unasked";
  String MISSING_PERMISSION = "is forbidden|Unauthorized";

  /** Regular expressions, each of which matches a part of a violation's text. */
  String[] value();
}
