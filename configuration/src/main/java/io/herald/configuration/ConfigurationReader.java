package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and validates a whole configuration from the source that takes precedence. It is pure, so
 * the allocator and the command line find the same problems in the same objects.
 */
public final class ConfigurationReader {

  public static final String CONFIG_MAP = "config";

  private ConfigurationReader() {}

  /** Whether the problem is that there are no pools at all. */
  public static boolean isLackOfPools(ConfigurationProblem problem) {
    return problem.missingKind().equals("IPAddressPool");
  }

  /** Whether the problem is a reference to a BFDProfile or Community that does not exist. */
  public static boolean isMissingReference(ConfigurationProblem problem) {
    return !problem.missingKind().isEmpty() && !isLackOfPools(problem);
  }

  /** Returns whether the custom resources are used, which needs at least one IPAddressPool. */
  public static boolean usesResources(ConfigurationInput input) {
    return !input.ofKind("IPAddressPool").isEmpty();
  }

  /**
   * Reads the source that takes precedence, and warns about the other.
   *
   * @param expected the ConfigMap to name in the error if there is no configuration
   */
  static ParseResult read(ConfigurationInput input, ObjectRef expected) {
    ParseResult reading =
        usesResources(input)
            ? CustomResourceReader.read(input)
            : input
                .configMap()
                .map(ConfigMapReader::read)
                .orElseGet(() -> withoutPools(input, expected));
    List<ConfigurationProblem> problems = new ArrayList<>(reading.problems());
    problems.addAll(ignored(input));
    return new ParseResult(reading.parsed(), problems, reading.overlapping(), reading.incomplete());
  }

  /** Still validates the other objects: the pools may be in another file, or not created yet. */
  private static ParseResult withoutPools(ConfigurationInput input, ObjectRef expected) {
    List<ConfigurationProblem> problems = new ArrayList<>(List.of(noConfiguration(expected)));
    problems.addAll(CustomResourceReader.read(input).errors());
    return ParseResult.empty(problems);
  }

  private static ConfigurationProblem noConfiguration(ObjectRef expected) {
    return new ConfigurationProblem(
            expected,
            "",
            "there is no configuration: neither an IPAddressPool nor this ConfigMap",
            "create an IPAddressPool and an L2Advertisement in namespace "
                + expected.namespace()
                + ", the only one that Herald reads")
        .lacking("IPAddressPool");
  }

  /** Reports which source is ignored if both exist. */
  private static List<ConfigurationProblem> ignored(ConfigurationInput input) {
    if (input.configMap().isEmpty() || input.resources().isEmpty()) {
      return List.of();
    }
    ObjectRef configMap = input.configMap().get().ref();
    return List.of(
        usesResources(input)
            ? ConfigurationProblem.ignored(
                configMap,
                "is ignored: there are IPAddressPools, and custom resources come first",
                "delete it when all of it has become custom resources")
            : ConfigurationProblem.ignored(
                configMap,
                "is used alone: the custom resources are ignored while there is no IPAddressPool",
                "write its pools as IPAddressPools, or delete the other custom resources"));
  }
}
