package io.herald.model.api;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * Passes the configuration objects that are in force from one allocator to the next. Thread-safe.
 */
public interface ConfigurationMemory {

  ConfigurationMemory NONE = new ConfigurationMemory() {};

  /** Returns what was last remembered. It may block for a second or two. */
  default Optional<JsonObject> recall() {
    return Optional.empty();
  }

  default void remember(JsonObject objects) {}
}
