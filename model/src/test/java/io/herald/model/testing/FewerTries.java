package io.herald.model.testing;

import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Lets the gate run only a share of the tries of the properties in classes with the tag {@code
 * slow}. {@code -Dherald.tries.percent} sets the share.
 */
public final class FewerTries implements AroundPropertyHook {

  private static final int PERCENT = Integer.getInteger("herald.tries.percent", 100);

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    var attributes = context.attributes();
    if (context.findAnnotationsInContainer(Tag.class).stream()
        .anyMatch(tag -> tag.value().equals("slow"))) {
      attributes.tries().ifPresent(all -> attributes.setTries(Math.max(1, all * PERCENT / 100)));
    }
    return property.execute();
  }

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }
}
