package io.herald.configuration;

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
 * A configuration as it was read, with its problems.
 *
 * @param read all objects as far as they could be read, including the invalid ones
 * @param problems errors and warnings
 * @param overlapping the pools that share addresses
 * @param incomplete the BGPAdvertisements that lack a community because a Community is invalid
 */
public record ParseResult(
    Configuration read,
    List<ConfigurationProblem> problems,
    Set<ObjectRef> overlapping,
    Set<String> incomplete) {

  public ParseResult {
    problems = List.copyOf(problems);
  }

  static ParseResult of(Configuration read, List<ConfigurationProblem> problems) {
    return new ParseResult(read, problems, Set.of(), Set.of());
  }

  static ParseResult invalid(List<ConfigurationProblem> problems) {
    return of(new Configuration(List.of(), List.of(), BgpConfiguration.NONE), problems);
  }

  ParseResult withProblems(List<ConfigurationProblem> others) {
    return new ParseResult(read, others, overlapping, incomplete);
  }

  /** Returns the configuration if every object is valid. */
  public Optional<Configuration> configuration() {
    return Optional.of(read).filter(unused -> invalidating().isEmpty());
  }

  List<ConfigurationProblem> invalidating() {
    return problems.stream().filter(ConfigurationProblem::isInvalidating).toList();
  }

  /** Returns the names of the invalid objects of a kind. Of two pools that overlap, both count. */
  Set<String> invalidNames(String kind) {
    return Stream.concat(
            overlapping.stream(), invalidating().stream().map(ConfigurationProblem::object))
        .filter(object -> object.kind().equals(kind))
        .map(ObjectRef::name)
        .collect(Collectors.toSet());
  }

  public List<ConfigurationProblem> errors() {
    return problems.stream().filter(ConfigurationProblem::isError).toList();
  }

  public List<ConfigurationProblem> warnings() {
    return problems.stream().filter(problem -> !problem.isError()).toList();
  }
}
