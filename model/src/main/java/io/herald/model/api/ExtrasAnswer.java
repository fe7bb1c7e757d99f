package io.herald.model.api;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.Optional;

/**
 * The result of reading the ConfigMap with the raw FRR configuration.
 *
 * @param object the ConfigMap, whether it exists or not
 * @param text its lines, {@code ""} without a ConfigMap; empty if it was not read
 */
public record ExtrasAnswer(
    ObjectRef object, Optional<String> text, Optional<ConfigurationProblem> problem) {

  /** Omits the lines, since they may contain passwords. */
  @Override
  public String toString() {
    return "ExtrasAnswer[" + (text.isPresent() ? "***" : "not read") + ", " + problem + "]";
  }
}
