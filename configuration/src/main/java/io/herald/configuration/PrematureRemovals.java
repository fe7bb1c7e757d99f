package io.herald.configuration;

import io.herald.configuration.AcceptedChanges.Key;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds valid edits and deletions that must wait, because they remove addresses, announcements or
 * BGP peers that an invalid object may be meant to replace. It does no I/O.
 *
 * <p>For example, a user deletes the pool {@code old} and creates the pool {@code new} with the
 * same addresses and a typo. Applying only the deletion would take the addresses from their
 * Services. Changes that are unrelated to the invalid objects do not have to wait.
 */
final class PrematureRemovals {

  private static final String POOL = "IPAddressPool";
  private static final String LAYER2 = "L2Advertisement";
  private static final String BGP = "BGPAdvertisement";

  private final Configuration old;
  private final Configuration next;
  private final Configuration intended;
  private final Set<Key> errorCauses;
  private final Set<Key> withheld;
  private final Map<String, AddressPool> nextPools;

  /**
   * The names of the changed pools that have an error in their own fields. Their address ranges
   * cannot be trusted, so each of them may be meant to replace any other pool.
   */
  private final Set<String> malformedPools;

  private final Set<Key> found = new HashSet<>();

  /**
   * Prepares to compare the active configuration with its proposed successor.
   *
   * @param old the active configuration
   * @param next the configuration that would result from the changes that are accepted so far
   * @param intended the objects as they are in the API, including the invalid ones
   * @param errorCauses the objects whose change causes an error
   * @param withheld all objects whose change is left out of {@code next}, with or without an error
   */
  PrematureRemovals(
      Configuration old,
      Configuration next,
      ParseResult intended,
      Set<Key> errorCauses,
      Set<Key> withheld) {
    this.old = old;
    this.next = next;
    this.intended = intended.parsed();
    this.errorCauses = errorCauses;
    this.withheld = withheld;
    nextPools = byName(next.pools(), AddressPool::name);
    malformedPools =
        SalvagedConfiguration.malformedPools(intended).stream()
            .filter(pool -> errorCauses.contains(new Key(POOL, pool)))
            .collect(Collectors.toSet());
  }

  /**
   * Returns the pools, advertisements and peers that must keep their active version, so that
   * nothing is removed before its replacement is valid. The set can include objects that have not
   * changed.
   */
  Set<Key> find() {
    findPools();
    List<AddressPool> awaiting = poolsAwaitingAnnouncement();
    Set<String> affected =
        old.pools().stream()
            .filter(pool -> awaiting.stream().anyMatch(other -> mayReplace(other, pool)))
            .map(AddressPool::name)
            .collect(Collectors.toSet());
    findLayer2(affected);
    findBgp(affected);
    return found;
  }

  private void findPools() {
    List<IpRange> kept = ranges(next.pools());
    List<IpRange> wanted = ranges(intended.pools());
    boolean networkPoolWithheld =
        intended.pools().stream()
            .anyMatch(pool -> pool.network().isUsed() && isWithheld(POOL, pool.name()));
    for (AddressPool pool : old.pools()) {
      if (pool.equals(nextPools.get(pool.name()))) {
        continue;
      }
      List<IpRange> lost = ConfigurationRules.without(pool.ranges(), kept);
      boolean losesNetwork = ConfigurationRules.losesNetworkAddresses(pool, next);
      if (overlap(lost, wanted)
          || (losesNetwork && networkPoolWithheld)
          || (!malformedPools.isEmpty() && (losesNetwork || !lost.isEmpty()))) {
        found.add(new Key(POOL, pool.name()));
      }
    }
  }

  /**
   * Returns the pools that the user wants announced, but for which a necessary change is withheld
   * because of an error. That change is either to the pool itself or to a valid advertisement that
   * covers the pool.
   */
  private List<AddressPool> poolsAwaitingAnnouncement() {
    List<Predicate<AddressPool>> withheldAds = new ArrayList<>();
    intended.l2Advertisements().stream()
        .filter(
            ad ->
                isWithheld(LAYER2, ad.name()) && !errorCauses.contains(new Key(LAYER2, ad.name())))
        .forEach(ad -> withheldAds.add(ad::covers));
    intended.bgp().advertisements().stream()
        .filter(ad -> isWithheld(BGP, ad.name()) && !errorCauses.contains(new Key(BGP, ad.name())))
        .forEach(ad -> withheldAds.add(ad::covers));
    return intended.pools().stream()
        .filter(
            pool ->
                (isWithheld(POOL, pool.name()) && intended.isAdvertised(pool))
                    || withheldAds.stream().anyMatch(covers -> covers.test(pool)))
        .toList();
  }

  private boolean mayReplace(AddressPool successor, AddressPool pool) {
    return successor.name().equals(pool.name())
        || malformedPools.contains(successor.name())
        || (successor.network().isUsed() && pool.network().isUsed())
        || overlap(successor.ranges(), pool.ranges());
  }

  /**
   * Finds the changes that would take a pool out of an active L2Advertisement before its
   * replacement is valid. If the change of any L2Advertisement has an error, all pools are checked,
   * because that advertisement may be meant for any of them.
   *
   * @param affected the names of the pools to check in any case, because their replacement is not
   *     announced yet
   */
  private void findLayer2(Set<String> affected) {
    boolean anyError = errorCauses.stream().anyMatch(key -> key.kind().equals(LAYER2));
    Map<String, L2Advertisement> nextAds = byName(next.l2Advertisements(), L2Advertisement::name);
    List<AddressPool> pools =
        old.pools().stream().filter(pool -> anyError || affected.contains(pool.name())).toList();
    for (L2Advertisement ad : old.l2Advertisements()) {
      L2Advertisement nextAd = nextAds.get(ad.name());
      findUncovered(
          new Key(LAYER2, ad.name()),
          pools.stream().filter(ad::covers),
          pool -> nextAd != null && nextAd.covers(pool));
    }
  }

  private void findBgp(Set<String> affected) {
    boolean anyError =
        errorCauses.stream().anyMatch(key -> !Set.of(POOL, LAYER2).contains(key.kind()));
    Map<String, BgpAdvertisement> nextAds =
        byName(next.bgp().advertisements(), BgpAdvertisement::name);
    List<AddressPool> pools =
        old.pools().stream().filter(pool -> anyError || affected.contains(pool.name())).toList();
    Set<String> deletedPeers = peers(old, Set.of());
    deletedPeers.removeAll(peers(next, Set.of()));
    for (BgpAdvertisement ad : old.bgp().advertisements()) {
      Key key = new Key(BGP, ad.name());
      BgpAdvertisement nextAd = nextAds.get(ad.name());
      findUncovered(
          key, pools.stream().filter(ad::covers), pool -> nextAd != null && nextAd.covers(pool));
      if (anyError
          && nextAd != null
          && !peers(next, nextAd.peers()).containsAll(peers(old, ad.peers()))) {
        found.add(key);
      }
      // Postpone the deletion of the peers that this advertisement names, if the advertisement has
      // to stay at its active version.
      if (withheld.contains(key)) {
        ad.peers().stream()
            .filter(deletedPeers::contains)
            .forEach(peer -> found.add(new Key("BGPPeer", peer)));
      }
    }
    if (anyError) {
      deletedPeers.forEach(peer -> found.add(new Key("BGPPeer", peer)));
    }
  }

  /**
   * Postpones the changes to an advertisement and to each pool that it covers now, but would no
   * longer cover after those changes. The pool thus stays announced.
   *
   * @param covered the pools that the active version of the advertisement covers
   * @param covers tests whether the next version of the advertisement covers a pool
   */
  private void findUncovered(Key ad, Stream<AddressPool> covered, Predicate<AddressPool> covers) {
    covered.forEach(
        pool -> {
          AddressPool nextPool = nextPools.get(pool.name());
          if (nextPool == null || !covers.test(nextPool)) {
            found.add(ad);
            found.add(new Key(POOL, pool.name()));
          }
        });
  }

  private boolean isWithheld(String kind, String name) {
    return withheld.contains(new Key(kind, name));
  }

  private static List<IpRange> ranges(List<AddressPool> pools) {
    return ConfigurationRules.merged(
        pools.stream().flatMap(pool -> pool.ranges().stream()).toList());
  }

  private static boolean overlap(List<IpRange> ranges, List<IpRange> others) {
    return ranges.stream().anyMatch(range -> others.stream().anyMatch(range::overlaps));
  }

  private static Set<String> peers(Configuration configuration, Set<String> named) {
    return configuration.bgp().peers().stream()
        .map(BgpPeer::name)
        .filter(name -> named.isEmpty() || named.contains(name))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static <T> Map<String, T> byName(List<T> all, Function<T, String> name) {
    return all.stream().collect(Collectors.toMap(name, Function.identity()));
  }
}
