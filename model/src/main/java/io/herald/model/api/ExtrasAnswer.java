package io.herald.model.api;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.Optional;

/**
 * The result of reading the ConfigMap {@code bgpextras}, in which operators can add raw
 * configuration for the routing daemon FRR.
 *
 * @param object a reference to the ConfigMap, whether it exists or not
 * @param text the FRR configuration, which is {@code ""} if the ConfigMap does not exist. The
 *     Optional is empty if the ConfigMap could not be read
 */
public record ExtrasAnswer(
    ObjectRef object, Optional<String> text, Optional<ConfigurationProblem> problem) {

  /** Returns a description without the FRR configuration, which may contain passwords. */
  @Override
  public String toString() {
    return "ExtrasAnswer[" + (text.isPresent() ? "***" : "not read") + ", " + problem + "]";
  }
}
