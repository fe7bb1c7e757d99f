package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PoolNetwork;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds a working configuration from custom resources that have errors, by leaving out what is
 * invalid. This is the fallback when no earlier valid version is known, as after all speakers have
 * restarted at once. It does no I/O.
 *
 * <p>Invalid advertisements and peers are dropped. A malformed pool stays, but without addresses;
 * {@link HeldAddresses} later adds those that its Services already have.
 */
final class SalvagedConfiguration {

  private static final String PROFILE = "spec.bfdProfile";

  private SalvagedConfiguration() {}

  static Configuration of(ParseResult result) {
    Configuration parsed = result.parsed();
    if (result.isValid()) {
      return parsed;
    }
    Set<String> malformedPools = malformedPools(result);
    Set<String> invalidLayer2 = result.invalidNames("L2Advertisement");
    return new Configuration(
        parsed.pools().stream()
            .map(pool -> malformedPools.contains(pool.name()) ? emptied(pool) : pool)
            .toList(),
        parsed.l2Advertisements().stream()
            .filter(ad -> !invalidLayer2.contains(ad.name()))
            .toList(),
        bgp(result));
  }

  /**
   * Returns the names of the pools that have an error in their own fields, as opposed to a conflict
   * with another object, such as an overlap.
   */
  static Set<String> malformedPools(ParseResult result) {
    return names(result, "IPAddressPool", error -> error.conflicting().isEmpty());
  }

  /**
   * Returns the pools from which Herald may assign new addresses. A pool that overlaps another one
   * is reduced to the addresses that only it has, and a pool with an error in its own fields is
   * left out.
   */
  static List<AddressPool> allocatablePools(ParseResult result) {
    Set<String> malformed = malformedPools(result);
    Set<String> invalid = result.invalidNames("IPAddressPool");
    List<AddressPool> pools = result.parsed().pools();
    List<AddressPool> invalidPools =
        pools.stream().filter(pool -> invalid.contains(pool.name())).toList();
    return pools.stream()
        .filter(pool -> !malformed.contains(pool.name()))
        .map(pool -> invalid.contains(pool.name()) ? withoutOverlaps(pool, invalidPools) : pool)
        .toList();
  }

  private static AddressPool withoutOverlaps(AddressPool pool, List<AddressPool> all) {
    List<IpRange> others =
        all.stream()
            .filter(other -> !other.name().equals(pool.name()))
            .flatMap(other -> other.ranges().stream())
            .toList();
    return pool.with(
        ConfigurationRules.without(ConfigurationRules.merged(pool.ranges()), others),
        pool.network());
  }

  /**
   * Returns a malformed pool without the settings that could take an address from a Service if they
   * are wrong: its ranges, {@code avoidBuggyIPs}, {@code serviceAllocation} and {@code ipv6Prefix}.
   * A pool that uses only DHCP keeps that setting, so that its leases are still renewed.
   */
  private static AddressPool emptied(AddressPool pool) {
    return new AddressPool(
        pool.name(),
        pool.labels(),
        List.of(),
        pool.autoAssign(),
        false,
        Optional.empty(),
        pool.gateways(),
        pool.network().provides(IpFamily.IPV6) ? PoolNetwork.NONE : pool.network(),
        pool.reservations(),
        pool.permissions());
  }

  private static BgpConfiguration bgp(ParseResult result) {
    BgpConfiguration parsed = result.parsed().bgp();
    Set<String> invalid = names(result, "BGPPeer", error -> !error.field().equals(PROFILE));
    List<BgpPeer> peers =
        parsed.peers().stream().filter(peer -> !invalid.contains(peer.name())).toList();
    return new BgpConfiguration(
        peers,
        advertisements(result),
        profiles(result, peers),
        parsed.communities(),
        parsed.peerObjects());
  }

  /**
   * Returns the BFD profiles, with BFD's default values in place of each profile that is invalid,
   * missing or unsuitable for one of its peers. This lets those peers keep their BGP sessions.
   */
  private static List<BfdProfile> profiles(ParseResult result, List<BgpPeer> peers) {
    Set<String> replacedByDefaults = new TreeSet<>(result.invalidNames("BFDProfile"));
    Set<String> affected = result.invalidNames("BGPPeer");
    peers.stream()
        .filter(peer -> affected.contains(peer.name()))
        .forEach(peer -> peer.bfdProfile().ifPresent(replacedByDefaults::add));
    Optional<Integer> unset = Optional.empty();
    return Stream.concat(
            result.parsed().bgp().bfdProfiles().stream()
                .filter(profile -> !replacedByDefaults.contains(profile.name())),
            replacedByDefaults.stream()
                .map(name -> new BfdProfile(name, unset, unset, unset, unset, false, false, unset)))
        .toList();
  }

  /**
   * Returns the BGPAdvertisements that are safe to use although the configuration has errors. An
   * advertisement with an invalid community alias is left out entirely, because the missing
   * community could be one that limits the route, such as no-export.
   */
  private static List<BgpAdvertisement> advertisements(ParseResult result) {
    List<ConfigurationProblem> conflicts =
        result.invalidating().stream()
            .filter(
                error -> error.object().kind().startsWith("BGP") && !error.conflicting().isEmpty())
            .toList();
    if (conflicts.size() >= Problems.MAX_PROBLEMS) {
      // Use no BGPAdvertisement at all. BgpRules stops checking after MAX_PROBLEMS conflicts, so
      // the remaining advertisements may have conflicts that were not found.
      return List.of();
    }
    Set<String> invalid = names(result, "BGPAdvertisement", error -> error.conflicting().isEmpty());
    return result.parsed().bgp().advertisements().stream()
        .filter(
            ad ->
                !invalid.contains(ad.name())
                    && !result.incompleteAdvertisements().contains(ad.name()))
        .flatMap(ad -> withoutConflicts(ad, conflicts, result.parsed().pools()).stream())
        .toList();
  }

  /**
   * Returns the advertisement without the pools for which it has a conflict, such as an aggregation
   * length that is too short, so that its other pools are still announced. Returns empty if no pool
   * is left.
   */
  private static Optional<BgpAdvertisement> withoutConflicts(
      BgpAdvertisement ad, List<ConfigurationProblem> conflicts, List<AddressPool> pools) {
    Set<String> wrong =
        conflicts.stream()
            .filter(
                error ->
                    error.object().kind().equals("BGPAdvertisement")
                        && error.object().name().equals(ad.name()))
            .flatMap(error -> error.conflicting().stream())
            .filter(other -> other.kind().equals("IPAddressPool"))
            .map(ObjectRef::name)
            .collect(Collectors.toSet());
    if (wrong.isEmpty()) {
      return Optional.of(ad);
    }
    Set<String> rest =
        pools.stream()
            .filter(ad::covers)
            .map(AddressPool::name)
            .filter(name -> !wrong.contains(name))
            .collect(Collectors.toSet());
    return rest.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new BgpAdvertisement(
                ad.name(),
                ad.aggregationLength(),
                ad.aggregationLengthV6(),
                ad.localPref(),
                ad.communities(),
                rest,
                List.of(),
                ad.nodeSelectors(),
                ad.peers(),
                ad.serviceSelectors(),
                ad.asPathPrepend()));
  }

  private static Set<String> names(
      ParseResult result, String kind, Predicate<ConfigurationProblem> counts) {
    return result.invalidating().stream()
        .filter(counts)
        .map(ConfigurationProblem::object)
        .filter(object -> object.kind().equals(kind))
        .map(ObjectRef::name)
        .collect(Collectors.toSet());
  }
}
