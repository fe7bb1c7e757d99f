package io.herald.model.testing;

import java.util.concurrent.ThreadLocalRandom;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every property of every module the same seed in every run, so that a failed build indicates
 * a change and not chance. {@code bin/test -Dherald.seeds=random} uses random seeds; a failing
 * property then prints its seed, and {@code -Dherald.seeds=SEED} reproduces it. A seed set on the
 * property itself is not overridden.
 */
public final class FixedSeeds implements AroundPropertyHook {

  private static final String SEEDS = System.getProperty("herald.seeds", "fixed");

  /**
   * Returns the seed for a test that is not a property: {@code fixed}, unless another is requested.
   */
  public static long seedOr(long fixed) {
    return switch (SEEDS) {
      case "fixed" -> fixed;
      case "random" -> ThreadLocalRandom.current().nextInt(1_000_000_000);
      default -> Long.parseLong(SEEDS);
    };
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    if (!SEEDS.equals("random") && context.attributes().seed().isEmpty()) {
      String name = context.containerClass().getName() + "#" + context.targetMethod().getName();
      context.attributes().setSeed(Long.toString(seedOr(name.hashCode())));
    }
    return property.execute();
  }

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }
}
