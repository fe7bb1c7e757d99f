package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds conflicts between BGP objects, such as duplicate peers, an aggregation length that is too
 * short for a pool, or two local preferences for one route.
 *
 * <p>Two peers on one node are duplicates if they have the same neighbor, port, VRF, local AS
 * number and router ID. MetalLB's FRR mode also requires a single AS number and router ID per node.
 * Herald does not, because MetalLB's native mode does not, and its configurations must work
 * unchanged.
 */
final class BgpRules {

  private final References references;
  private final Collection<Map<String, String>> nodes;
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  /**
   * Prepares the checks for a cluster's nodes.
   *
   * @param nodes the labels of each node, which show whether two objects' node selectors match the
   *     same node. If the collection is empty, as when a file is checked, only equal or absent
   *     selectors are assumed to do so.
   */
  BgpRules(References references, Collection<Map<String, String>> nodes) {
    this.references = references;
    this.nodes = nodes;
  }

  /**
   * Returns the conflicts among the configuration's BGP peers, advertisements and pools. The check
   * stops after {@link Problems#MAX_PROBLEMS} problems.
   */
  List<ConfigurationProblem> check(Configuration configuration) {
    checkSessions(configuration.bgp().peers());
    checkDuplicates(configuration.bgp().advertisements());
    for (AddressPool pool : configuration.pools()) {
      if (problems.size() >= Problems.MAX_PROBLEMS) {
        break;
      }
      List<BgpAdvertisement> ads =
          configuration.bgp().advertisements().stream().filter(ad -> ad.covers(pool)).toList();
      checkAggregation(ads, pool);
      checkConflicts(ads, pool, configuration.pools());
      checkEcho(ads, pool, configuration);
    }
    return problems.stream().distinct().limit(Problems.MAX_PROBLEMS).toList();
  }

  private void add(
      String kind, String name, String field, String message, String fix, ObjectRef... others) {
    if (problems.size() < 10 * Problems.MAX_PROBLEMS) {
      problems.add(
          new ConfigurationProblem(references.ref(kind, name), field, message, fix)
              .conflictingWith(others));
    }
  }

  private record Session(
      BgpPeer.Neighbor neighbor, int port, String vrf, long asn, Optional<Object> routerId) {}

  private void checkSessions(List<BgpPeer> peers) {
    Map<Session, List<BgpPeer>> known = new HashMap<>();
    for (BgpPeer peer : peers) {
      Session session =
          new Session(
              peer.neighbor(),
              peer.port(),
              peer.vrf(),
              peer.myAsn(),
              peer.routerId().map(Object.class::cast));
      List<BgpPeer> same = known.computeIfAbsent(session, key -> new ArrayList<>());
      same.stream()
          .filter(other -> shareNode(peer.nodeSelectors(), other.nodeSelectors()))
          .findFirst()
          .ifPresent(other -> duplicate(peer, other));
      same.add(peer);
    }
  }

  private void duplicate(BgpPeer peer, BgpPeer other) {
    add(
        "BGPPeer",
        peer.name(),
        peer.neighbor() instanceof BgpPeer.Neighbor.At ? "spec.peerAddress" : "spec.interface",
        "is the same session as that of " + references.ref("BGPPeer", other.name()),
        "remove one of them, or give them different nodeSelectors, vrf, myASN or routerID",
        references.ref("BGPPeer", other.name()));
  }

  private boolean shareNode(List<LabelSelector> one, List<LabelSelector> other) {
    return one.isEmpty()
        || other.isEmpty()
        || (nodes.isEmpty() && !Collections.disjoint(one, other))
        || nodes.stream()
            .anyMatch(
                labels ->
                    LabelSelector.anyMatches(one, labels)
                        && LabelSelector.anyMatches(other, labels));
  }

  private void checkAggregation(List<BgpAdvertisement> ads, AddressPool pool) {
    for (IpFamily family : IpFamily.values()) {
      int minLength =
          pool.ranges().stream()
              .filter(range -> range.family() == family)
              .mapToInt(Prefixes::shortest)
              .max()
              .orElse(0);
      ads.stream()
          .filter(ad -> ad.aggregationLength(family) < minLength)
          .limit(Problems.MAX_PROBLEMS)
          .forEach(ad -> tooWide(ad, family, minLength, pool));
    }
  }

  private void tooWide(BgpAdvertisement ad, IpFamily family, int minLength, AddressPool pool) {
    add(
        "BGPAdvertisement",
        ad.name(),
        family == IpFamily.IPV4 ? "spec.aggregationLength" : "spec.aggregationLengthV6",
        "/%d would announce more than the addresses of %s"
            .formatted(ad.aggregationLength(family), references.ref("IPAddressPool", pool.name())),
        "give at least " + minLength,
        references.ref("IPAddressPool", pool.name()));
  }

  private void checkDuplicates(List<BgpAdvertisement> ads) {
    Map<BgpAdvertisement, BgpAdvertisement> known = new HashMap<>();
    for (BgpAdvertisement ad : ads) {
      BgpAdvertisement same = known.putIfAbsent(unnamed(ad), ad);
      if (same != null) {
        problems.add(
            ConfigurationProblem.warning(
                references.ref("BGPAdvertisement", ad.name()),
                "spec",
                "duplicates " + references.ref("BGPAdvertisement", same.name()),
                "remove one of them"));
      }
    }
  }

  private void checkConflicts(
      List<BgpAdvertisement> ads, AddressPool pool, List<AddressPool> pools) {
    List<BgpAdvertisement> plain =
        ads.stream().filter(ad -> ad.serviceSelectors().isEmpty()).toList();
    boolean allTheSame = plain.stream().allMatch(ad -> ad.differenceFrom(plain.get(0)).isEmpty());
    for (int i = 1;
        !allTheSame && i < plain.size() && problems.size() < Problems.MAX_PROBLEMS;
        i++) {
      BgpAdvertisement later = plain.get(i);
      plain.subList(0, i).stream()
          .filter(earlier -> conflict(earlier, later, pool))
          .findFirst()
          .ifPresent(earlier -> reportConflict(later, earlier, pools));
    }
  }

  private static BgpAdvertisement unnamed(BgpAdvertisement ad) {
    return new BgpAdvertisement(
        "",
        ad.aggregationLength(),
        ad.aggregationLengthV6(),
        ad.localPref(),
        ad.communities(),
        ad.pools(),
        ad.poolSelectors(),
        ad.nodeSelectors(),
        ad.peers(),
        ad.serviceSelectors(),
        ad.asPathPrepend());
  }

  private void reportConflict(
      BgpAdvertisement ad, BgpAdvertisement other, List<AddressPool> pools) {
    BgpAdvertisement.Difference difference = ad.differenceFrom(other).orElseThrow();
    add(
        "BGPAdvertisement",
        ad.name(),
        "spec." + difference.field(),
        "%d conflicts with %d of %s: both announce the same prefixes to the same peers"
            .formatted(
                difference.own(),
                difference.other(),
                references.ref("BGPAdvertisement", other.name())),
        "make them equal, or give the two different aggregation lengths, peers or nodeSelectors",
        Stream.concat(
                Stream.of(references.ref("BGPAdvertisement", other.name())),
                pools.stream()
                    .filter(pool -> ad.covers(pool) && other.covers(pool))
                    .map(pool -> references.ref("IPAddressPool", pool.name())))
            .toArray(ObjectRef[]::new));
  }

  private boolean conflict(BgpAdvertisement a, BgpAdvertisement b, AddressPool pool) {
    return a.differenceFrom(b).isPresent()
        && announceTheSame(a, b, pool)
        && a.sharesPeerWith(b)
        && shareNode(a.nodeSelectors(), b.nodeSelectors());
  }

  private static boolean announceTheSame(BgpAdvertisement a, BgpAdvertisement b, AddressPool pool) {
    return Arrays.stream(IpFamily.values())
        .anyMatch(
            family ->
                pool.has(family) && a.aggregationLength(family) == b.aggregationLength(family));
  }

  /**
   * Reports an error for each peer that uses BFD echo mode (RFC 5880, section 6.4) and is sent the
   * routes of a pool with IPv6 addresses. Echo mode is supported only for IPv4.
   */
  private void checkEcho(
      List<BgpAdvertisement> ads, AddressPool pool, Configuration configuration) {
    if (!pool.has(IpFamily.IPV6)) {
      return;
    }
    for (BgpPeer peer : configuration.bgp().peers()) {
      Optional<BfdProfile> echo =
          configuration.bgp().bfdProfiles().stream()
              .filter(BfdProfile::echoMode)
              .filter(profile -> Objects.equals(peer.bfdProfile(), Optional.of(profile.name())))
              .findFirst();
      boolean used =
          ads.stream().anyMatch(ad -> ad.peers().isEmpty() || ad.peers().contains(peer.name()));
      if (echo.isPresent() && used) {
        add(
            "BGPPeer",
            peer.name(),
            "spec.bfdProfile",
            "%s has echoMode, which supports only IPv4, and %s has IPv6 addresses"
                .formatted(
                    references.ref("BFDProfile", echo.get().name()),
                    references.ref("IPAddressPool", pool.name())),
            "turn echoMode off, or do not announce that pool to this peer",
            references.ref("BFDProfile", echo.get().name()),
            references.ref("IPAddressPool", pool.name()));
      }
    }
  }
}
