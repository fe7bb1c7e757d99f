package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses and validates a whole configuration: the custom resources if there is an IPAddressPool,
 * and otherwise MetalLB's v0.9 ConfigMap. It does no I/O and keeps no state, so the allocator and
 * the command line find the same problems in the same objects.
 */
public final class ConfigurationReader {

  public static final String CONFIG_MAP = "config";

  private ConfigurationReader() {}

  /**
   * Returns whether the problem is the error that there is no configuration at all: neither an
   * IPAddressPool nor the ConfigMap.
   */
  public static boolean isLackOfPools(ConfigurationProblem problem) {
    return problem.missingKind().equals("IPAddressPool");
  }

  /** Returns whether the problem is a field of a stored object that Herald does not know. */
  public static boolean isUnknownField(ConfigurationProblem problem) {
    return problem.message().equals(Fields.UNKNOWN_FIELD);
  }

  /**
   * Returns whether the problem is a reference to a BFDProfile or Community that does not exist.
   */
  public static boolean isMissingReference(ConfigurationProblem problem) {
    return !problem.missingKind().isEmpty() && !isLackOfPools(problem);
  }

  /**
   * Returns whether the input has an IPAddressPool, in which case Herald uses the custom resources
   * and ignores the ConfigMap.
   */
  public static boolean usesResources(ConfigurationInput input) {
    return !input.ofKind("IPAddressPool").isEmpty();
  }

  /**
   * Parses the custom resources if there is an IPAddressPool, and otherwise the ConfigMap. If both
   * exist, a warning says which of them is ignored.
   *
   * @param expected the ConfigMap to name in the error if there is no configuration
   */
  static ParseResult read(ConfigurationInput input, ObjectRef expected) {
    ParseResult result =
        usesResources(input)
            ? CustomResourceReader.read(input)
            : input
                .configMap()
                .map(ConfigMapReader::read)
                .orElseGet(() -> withoutPools(input, expected));
    List<ConfigurationProblem> problems = new ArrayList<>(result.problems());
    problems.addAll(ignored(input));
    return new ParseResult(
        result.parsed(), problems, result.overlappingPools(), result.incompleteAdvertisements());
  }

  /**
   * Returns the result for an input with neither an IPAddressPool nor the ConfigMap: an error that
   * says so, followed by the errors of the other custom resources. Those are still worth reporting,
   * because the pools may be in another file, or not created yet.
   */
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

  /**
   * Returns a warning that says whether the ConfigMap or the custom resources are ignored, if both
   * exist.
   */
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
                "delete the ConfigMap once all of it is converted to custom resources")
            : ConfigurationProblem.ignored(
                configMap,
                "is used alone: the custom resources are ignored while there is no IPAddressPool",
                "write its pools as IPAddressPools, or delete the other custom resources"));
  }
}
