package io.herald.model.api;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * Stores the last valid version of each configuration object for the next allocator. Without it, a
 * new allocator could read only the invalid version of an object that was edited wrongly.
 * Thread-safe.
 */
public interface ConfigurationMemory {

  ConfigurationMemory NONE = new ConfigurationMemory() {};

  /**
   * Returns the configuration objects that this or an earlier allocator last passed to {@link
   * #remember}, if they are available. The call may block for a second or two.
   */
  default Optional<JsonObject> recall() {
    return Optional.empty();
  }

  default void remember(JsonObject objects) {}
}
