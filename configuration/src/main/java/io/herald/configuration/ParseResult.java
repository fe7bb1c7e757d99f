package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of parsing and validating the ConfigMap or the custom resources.
 *
 * @param parsed all objects, including the invalid ones, in which a wrong field counts as absent
 * @param problems the errors and warnings
 * @param overlappingPools the objects whose address ranges overlap; all of them count as invalid
 * @param incompleteAdvertisements the names of the BGPAdvertisements that use a community alias
 *     with an invalid or ambiguous value
 */
public record ParseResult(
    Configuration parsed,
    List<ConfigurationProblem> problems,
    Set<ObjectRef> overlappingPools,
    Set<String> incompleteAdvertisements) {

  public ParseResult {
    problems = List.copyOf(problems);
  }

  static ParseResult of(Configuration parsed, List<ConfigurationProblem> problems) {
    return new ParseResult(parsed, problems, Set.of(), Set.of());
  }

  static ParseResult empty(List<ConfigurationProblem> problems) {
    return of(new Configuration(List.of(), List.of(), BgpConfiguration.NONE), problems);
  }

  boolean isValid() {
    return invalidating().isEmpty();
  }

  /** Returns the parsed configuration if every object is valid, and otherwise empty. */
  public Optional<Configuration> configuration() {
    return isValid() ? Optional.of(parsed) : Optional.empty();
  }

  /**
   * Returns the errors that make their object invalid. These are all errors except those for which
   * Herald only skips a value, such as the address 127.0.0.1 in a pool.
   */
  List<ConfigurationProblem> invalidating() {
    return problems.stream().filter(ConfigurationProblem::isInvalidating).toList();
  }

  /** Returns the names of the invalid objects of a kind. If two pools overlap, both are invalid. */
  Set<String> invalidNames(String kind) {
    return Stream.concat(
            overlappingPools.stream(), invalidating().stream().map(ConfigurationProblem::object))
        .filter(object -> object.kind().equals(kind))
        .map(ObjectRef::name)
        .collect(Collectors.toSet());
  }

  /** Returns the invalid IPAddressPools, or all pools of a ConfigMap that is invalid. */
  List<AddressPool> invalidPools() {
    Set<String> names = invalidNames("IPAddressPool");
    return invalidNames("ConfigMap").isEmpty()
        ? parsed.pools().stream().filter(pool -> names.contains(pool.name())).toList()
        : parsed.pools();
  }

  public List<ConfigurationProblem> errors() {
    return problems.stream().filter(ConfigurationProblem::isError).toList();
  }
}
