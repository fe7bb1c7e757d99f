package io.herald.bgp;

import static java.util.stream.Collectors.joining;

import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.Cidr;
import io.herald.model.routing.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Renders the {@code network} lines, and the route maps that decide which neighbor gets which
 * prefix and with which attributes.
 *
 * <p>Prefixes that have the same attributes for every neighbor share a number. A prefix's {@code
 * network} line tags it with that number, and each neighbor's outbound route map matches the tag
 * and sets the attributes. Changing a route therefore usually takes one line and has immediate
 * effect, whereas FRR waits for seconds after a change to a route map or a prefix list.
 *
 * <p>LOCAL_PREF is set only for iBGP neighbors, and the AS path is lengthened only for eBGP
 * neighbors. If a prefix has several routes for one peer, it gets the communities of all of them,
 * and the highest LOCAL_PREF.
 */
final class RouteMaps {

  /**
   * The highest number for a set of BGP attributes. The number is also the sequence number of a
   * route map entry, and 65535 is reserved for the final entry that denies all other routes.
   */
  private static final int MAX_NUMBER = 65534;

  /**
   * The start of the range of Herald's route tags, far above the tags that administrators commonly
   * use. A prefix's tag is this value plus the number of its set of BGP attributes.
   */
  private static final long TAG_BASE = 4_200_000_000L;

  /**
   * Orders communities as FRR displays them, so that a rendered {@code set community} line equals
   * the one in the running configuration.
   */
  private static final Comparator<BgpCommunity> BY_VALUE =
      Comparator.comparing((BgpCommunity community) -> community.parts().size())
          .thenComparing(community -> community.parts().get(0))
          .thenComparing(community -> community.parts().get(1))
          .thenComparing(community -> community.parts().get(community.parts().size() - 1));

  /** The attributes of one prefix for one peer. */
  private record Attributes(
      long localPref, SortedSet<BgpCommunity> communities, List<Long> prepended) {

    Attributes merge(Attributes other) {
      SortedSet<BgpCommunity> all = new TreeSet<>(communities);
      all.addAll(other.communities);
      return new Attributes(
          Math.max(localPref, other.localPref),
          all,
          prepended.size() >= other.prepended.size() ? prepended : other.prepended);
    }

    List<String> lines() {
      List<String> lines = new ArrayList<>();
      if (localPref > 0) {
        lines.add("set local-preference " + localPref);
      }
      if (!prepended.isEmpty()) {
        lines.add(
            "set as-path prepend " + prepended.stream().map(String::valueOf).collect(joining(" ")));
      }
      add(lines, "set community", false);
      add(lines, "set large-community", true);
      return lines;
    }

    private void add(List<String> lines, String command, boolean large) {
      String values =
          communities.stream()
              .filter(community -> community.isLarge() == large)
              .map(
                  community ->
                      community.parts().stream().map(String::valueOf).collect(joining(":")))
              .collect(joining(" "));
      if (!values.isEmpty()) {
        lines.add(command + " " + values);
      }
    }
  }

  /** The attributes of one prefix for each peer that receives it, by the peer's name. */
  private record AttributeSet(SortedMap<String, Attributes> byPeer) {
    /**
     * Returns the attributes as text, whose hash determines the route tag. Do not change the
     * format: an update of Herald would then rewrite every route in FRR.
     */
    String fingerprint() {
      return byPeer.entrySet().stream()
          .map(
              entry ->
                  entry.getKey()
                      + "=Attributes[localPref="
                      + entry.getValue().localPref()
                      + ", communities="
                      + entry.getValue().communities()
                      + (entry.getValue().prepended().isEmpty()
                          ? ""
                          : ", prepended=" + entry.getValue().prepended())
                      + "]")
          .collect(joining(", ", "{", "}"));
    }
  }

  /** A prefix that a BGP instance originates. */
  private record Network(String instance, Cidr prefix) {
    static final Comparator<Network> ORDER =
        Comparator.comparing(Network::instance)
            .thenComparing(network -> network.prefix.address())
            .thenComparingInt(network -> network.prefix.prefixLength());

    Part taggedWith(int number) {
      return Part.network(
          instance,
          FrrNames.addressFamily(prefix.address().family()),
          prefix.toString(),
          FrrNames.tagging(number));
    }
  }

  final List<Part> policies = new ArrayList<>();
  final List<Part> networks = new ArrayList<>();

  RouteMaps(Collection<BgpPeer> peers, Collection<Route> routes) {
    Map<Network, AttributeSet> attributeSets = attributeSets(peers, routes);
    Map<AttributeSet, Integer> numbers = number(attributeSets.values());
    numbers.forEach(
        (attributeSet, number) -> policies.addAll(policies(number, attributeSet.byPeer())));
    attributeSets.forEach(
        (network, attributeSet) ->
            networks.add(network.taggedWith(Objects.requireNonNull(numbers.get(attributeSet)))));
  }

  private static Map<Network, AttributeSet> attributeSets(
      Collection<BgpPeer> peers, Collection<Route> routes) {
    Map<Network, AttributeSet> attributeSets = new TreeMap<>(Network.ORDER);
    for (BgpPeer peer : peers) {
      String instance = FrrNames.instance(peer.myAsn(), peer.vrf());
      for (Route route : routes) {
        if (route.peers().contains(peer.name())
            && PeerRendering.families(peer).contains(route.prefix().address().family())) {
          attributeSets
              .computeIfAbsent(
                  new Network(instance, route.prefix()),
                  unused -> new AttributeSet(new TreeMap<>()))
              .byPeer()
              .merge(peer.name(), attributes(route, peer), Attributes::merge);
        }
      }
    }
    return attributeSets;
  }

  private static Attributes attributes(Route route, BgpPeer peer) {
    SortedSet<BgpCommunity> communities = new TreeSet<>(BY_VALUE);
    communities.addAll(route.communities());
    return PeerRendering.isInternal(peer)
        ? new Attributes(route.localPref(), communities, List.of())
        : new Attributes(
            0,
            communities,
            Collections.nCopies(route.asPathPrepend(), peer.localAsn().orElse(peer.myAsn())));
  }

  /**
   * Assigns each distinct set of BGP attributes a number from 1 to 65534, which names its route map
   * entries and its tag. The number is a hash of the attributes, or the next free one after a
   * collision, so a restarted speaker arrives at the same numbers.
   */
  private static Map<AttributeSet, Integer> number(Collection<AttributeSet> attributeSets) {
    Map<String, AttributeSet> byFingerprint = new TreeMap<>();
    attributeSets.stream()
        .distinct()
        .forEach(attributeSet -> byFingerprint.put(attributeSet.fingerprint(), attributeSet));
    Map<AttributeSet, Integer> numbers = new LinkedHashMap<>();
    Set<Integer> taken = new HashSet<>();
    byFingerprint.forEach(
        (fingerprint, attributeSet) -> {
          int number = (int) (FrrNames.crc(fingerprint) % MAX_NUMBER) + 1;
          while (!taken.add(number)) {
            number = number % MAX_NUMBER + 1;
          }
          numbers.put(attributeSet, number);
        });
    return numbers;
  }

  private static List<Part> policies(int number, Map<String, Attributes> byPeer) {
    List<Part> policies = new ArrayList<>();
    byPeer.forEach(
        (peer, attributes) -> {
          List<String> body = new ArrayList<>(List.of("match tag " + (TAG_BASE + number)));
          body.addAll(attributes.lines());
          policies.add(
              Part.policy("route-map " + FrrNames.outbound(peer) + " permit " + number, body));
        });
    // Create the route map that sets the tag last, so that the neighbors' entries that match the
    // tag already exist.
    policies.add(
        Part.policy(
            "route-map " + FrrNames.tagging(number) + " permit 1",
            List.of("set tag " + (TAG_BASE + number))));
    return policies;
  }
}
