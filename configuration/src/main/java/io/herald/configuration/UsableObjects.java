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
 * Finds what can be used of custom resources whose last valid version is unknown, as after a power
 * cut. Pure. {@link HeldAddresses} completes the invalid pools.
 */
final class UsableObjects {

  private static final String PROFILE = "spec.bfdProfile";

  private UsableObjects() {}

  static Configuration of(ParseResult reading) {
    Configuration read = reading.parsed();
    if (reading.isValid()) {
      return read;
    }
    Set<String> unreadablePools = unreadablePools(reading);
    Set<String> invalidLayer2 = reading.invalidNames("L2Advertisement");
    return new Configuration(
        read.pools().stream()
            .map(pool -> unreadablePools.contains(pool.name()) ? emptied(pool) : pool)
            .toList(),
        read.l2Advertisements().stream().filter(ad -> !invalidLayer2.contains(ad.name())).toList(),
        bgp(reading));
  }

  /** Returns the pools that have an error other than a conflict with another object. */
  static Set<String> unreadablePools(ParseResult reading) {
    return names(reading, "IPAddressPool", error -> error.conflicting().isEmpty());
  }

  /**
   * Returns the pools from which Herald may choose new addresses. A pool that overlaps another one
   * offers only the addresses that it has alone, and an unreadable pool offers none.
   */
  static List<AddressPool> allocatablePools(ParseResult reading) {
    Set<String> unreadable = unreadablePools(reading);
    Set<String> invalid = reading.invalidNames("IPAddressPool");
    List<AddressPool> pools = reading.parsed().pools();
    List<AddressPool> invalidPools =
        pools.stream().filter(pool -> invalid.contains(pool.name())).toList();
    return pools.stream()
        .filter(pool -> !unreadable.contains(pool.name()))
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
   * No field that could take an address from a Service is trusted. DHCP leases are still renewed.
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
        pool.network().provides(IpFamily.IPV6) ? PoolNetwork.NONE : pool.network());
  }

  private static BgpConfiguration bgp(ParseResult reading) {
    BgpConfiguration read = reading.parsed().bgp();
    Set<String> invalid = names(reading, "BGPPeer", error -> !error.field().equals(PROFILE));
    List<BgpPeer> peers =
        read.peers().stream().filter(peer -> !invalid.contains(peer.name())).toList();
    return new BgpConfiguration(
        peers,
        advertisements(reading),
        profiles(reading, peers),
        read.communities(),
        read.peerObjects());
  }

  /** A peer keeps its session, and gets BFD's defaults in place of a profile that it cannot use. */
  private static List<BfdProfile> profiles(ParseResult reading, List<BgpPeer> peers) {
    Set<String> unusable = new TreeSet<>(reading.invalidNames("BFDProfile"));
    Set<String> affected = reading.invalidNames("BGPPeer");
    peers.stream()
        .filter(peer -> affected.contains(peer.name()))
        .forEach(peer -> peer.bfdProfile().ifPresent(unusable::add));
    Optional<Integer> unset = Optional.empty();
    return Stream.concat(
            reading.parsed().bgp().bfdProfiles().stream()
                .filter(profile -> !unusable.contains(profile.name())),
            unusable.stream()
                .map(name -> new BfdProfile(name, unset, unset, unset, unset, false, false, unset)))
        .toList();
  }

  /** An advertisement is never sent without one of its communities, which may be no-export. */
  private static List<BgpAdvertisement> advertisements(ParseResult reading) {
    List<ConfigurationProblem> conflicts =
        reading.invalidating().stream()
            .filter(
                error -> error.object().kind().startsWith("BGP") && !error.conflicting().isEmpty())
            .toList();
    if (conflicts.size() >= Problems.MAX_PROBLEMS) {
      // The rules stopped at this number, so the other advertisements were not checked.
      return List.of();
    }
    Set<String> invalid =
        names(reading, "BGPAdvertisement", error -> error.conflicting().isEmpty());
    return reading.parsed().bgp().advertisements().stream()
        .filter(ad -> !invalid.contains(ad.name()) && !reading.incomplete().contains(ad.name()))
        .flatMap(ad -> withoutConflicts(ad, conflicts, reading.parsed().pools()).stream())
        .toList();
  }

  /** An advertisement that is wrong for some of its pools still serves the others. */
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
                ad.serviceSelectors()));
  }

  private static Set<String> names(
      ParseResult reading, String kind, Predicate<ConfigurationProblem> counts) {
    return reading.invalidating().stream()
        .filter(counts)
        .map(ConfigurationProblem::object)
        .filter(object -> object.kind().equals(kind))
        .map(ObjectRef::name)
        .collect(Collectors.toSet());
  }
}
