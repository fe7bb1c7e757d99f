package io.herald.model.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A test that only {@code bin/test long} runs, because it takes many minutes. */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
    named = "herald.long",
    matches = "true",
    disabledReason = "run bin/test long")
public @interface LongRunning {}
