package io.herald.configuration;

import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.List;
import java.util.Optional;

/** Shorthands for parsing a configuration and inspecting the result. */
final class Configurations {

  private Configurations() {}

  static ParseResult parse(ConfigurationInput input) {
    return ConfigurationReader.read(
        input, new ObjectRef("v1", "ConfigMap", BadObjects.NAMESPACE, "config", ""));
  }

  static List<ConfigurationProblem> warnings(ParseResult result) {
    return result.problems().stream().filter(problem -> !problem.isError()).toList();
  }

  /** Returns the active configuration of a cluster that has no Services. */
  static Optional<Configuration> active(ActiveConfiguration configuration) {
    return configuration.activeFor(List.of());
  }
}
