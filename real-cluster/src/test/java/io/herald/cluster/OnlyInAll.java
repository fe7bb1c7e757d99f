package io.herald.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * A test of the way to Herald or away from it: upgrades, Helm, an older Kubernetes, MetalLB,
 * removal; or one that waits for minutes under a fault. {@code bin/test} without arguments skips
 * it; {@code bin/test all}, and so CI, runs it.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@DisabledIfSystemProperty(
    named = "herald.brief",
    matches = "true",
    disabledReason = "bin/test all runs it")
@interface OnlyInAll {}
