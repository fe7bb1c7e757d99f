package io.herald.kubernetes.configuration;

import io.herald.actors.config.AddressPool;
import io.herald.actors.config.BgpConfiguration;
import io.herald.actors.config.Configuration;
import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.config.L2Advertisement;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The valid parts of a configuration, and the problems of the others. A BGP error does not affect
 * the pools, and a layer 2 error affects no other part. BGP is valid only if the pools are, because
 * its rules depend on them.
 *
 * @param rejectedPools the pools as far as they could be read, if one of them has an error
 * @param problems errors and warnings
 */
public record ParseResult(
    Optional<List<AddressPool>> pools,
    Optional<List<L2Advertisement>> layer2,
    Optional<BgpConfiguration> bgp,
    List<AddressPool> rejectedPools,
    List<ConfigurationProblem> problems) {

  /** A ConfigMap is one object, so it is valid as a whole or not at all. */
  private static final String CONFIG_MAP = "ConfigMap";

  public ParseResult {
    rejectedPools = List.copyOf(rejectedPools);
    problems = List.copyOf(problems);
  }

  /** Leaves out the parts that have an error. */
  static ParseResult of(Configuration read, List<ConfigurationProblem> problems) {
    Set<String> invalidObjects =
        problems.stream()
            .filter(ConfigurationProblem::isInvalidating)
            .map(problem -> problem.object().kind())
            .collect(Collectors.toSet());
    boolean pools = Collections.disjoint(invalidObjects, Set.of(CONFIG_MAP, "IPAddressPool"));
    boolean layer2 = Collections.disjoint(invalidObjects, Set.of(CONFIG_MAP, "L2Advertisement"));
    boolean bgp = Set.of("L2Advertisement").containsAll(invalidObjects);
    return new ParseResult(
        Optional.of(read.pools()).filter(all -> pools),
        Optional.of(read.l2Advertisements()).filter(all -> layer2),
        Optional.of(read.bgp()).filter(all -> bgp),
        pools ? List.of() : read.pools(),
        problems);
  }

  static ParseResult invalid(List<ConfigurationProblem> problems) {
    return new ParseResult(
        Optional.empty(), Optional.empty(), Optional.empty(), List.of(), problems);
  }

  ParseResult withProblems(List<ConfigurationProblem> others) {
    return new ParseResult(pools, layer2, bgp, rejectedPools, others);
  }

  ParseResult withoutLayer2(ConfigurationProblem why) {
    return new ParseResult(pools, Optional.empty(), bgp, rejectedPools, and(why));
  }

  ParseResult withoutBgp(ConfigurationProblem why) {
    return new ParseResult(pools, layer2, Optional.empty(), rejectedPools, and(why));
  }

  private List<ConfigurationProblem> and(ConfigurationProblem another) {
    return Stream.concat(problems.stream(), Stream.of(another)).toList();
  }

  /** Returns the configuration if every part is valid. */
  public Optional<Configuration> configuration() {
    return pools.flatMap(
        some -> layer2.flatMap(ads -> bgp.map(routes -> new Configuration(some, ads, routes))));
  }

  /**
   * Returns the valid parts, completed from {@code base}, the last valid configuration. Without a
   * base, pools and layer 2 must be valid, or every address would be withdrawn.
   */
  Optional<Configuration> completedBy(Optional<Configuration> base) {
    Optional<Configuration> completed = completed(pools, base);
    boolean silences =
        layer2.isEmpty()
            && base.isPresent()
            && completed.filter(c -> ConfigurationRules.losesAnnouncing(base.get(), c)).isPresent();
    // Keep the old pools, or a renamed pool with an invalid advertisement would go unannounced.
    return silences ? completed(Optional.empty(), base) : completed;
  }

  private Optional<Configuration> completed(
      Optional<List<AddressPool>> newPools, Optional<Configuration> base) {
    Optional<List<AddressPool>> allPools = newPools.or(() -> base.map(Configuration::pools));
    Optional<List<L2Advertisement>> all =
        layer2.or(() -> base.map(Configuration::l2Advertisements));
    BgpConfiguration routes =
        bgp.or(() -> base.map(Configuration::bgp)).orElse(BgpConfiguration.NONE);
    return allPools.flatMap(some -> all.map(ads -> new Configuration(some, ads, routes)));
  }

  public List<ConfigurationProblem> errors() {
    return problems.stream().filter(ConfigurationProblem::isError).toList();
  }

  public List<ConfigurationProblem> warnings() {
    return problems.stream().filter(problem -> !problem.isError()).toList();
  }
}
