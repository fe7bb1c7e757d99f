package io.herald.configuration;

import io.herald.configuration.Timers.Times;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Parses and validates the BGP sections of MetalLB's v0.9 ConfigMap: peers, BFD profiles,
 * communities and each pool's advertisements.
 */
final class BgpReader {

  private static final Duration DEFAULT_HOLD_TIME = Duration.ofSeconds(90);

  private BgpReader() {}

  static Map<String, BgpCommunity> communities(Fields root) {
    Map<String, BgpCommunity> communities = new HashMap<>();
    Map<String, String> named = root.textMap("bgp-communities");
    root.map("bgp-communities")
        .ifPresent(
            fields ->
                named.forEach(
                    (name, value) -> {
                      Optional<BgpCommunity> read = BgpCommunity.tryParse(value);
                      read.ifPresent(community -> communities.put(name, community));
                      if (read.isEmpty()) {
                        fields.problem(
                            name,
                            "\"" + Value.shorten(value) + "\" is not a BGP community",
                            CommunityAliases.FORMAT_HINT);
                      }
                    }));
    return communities;
  }

  static List<BfdProfile> bfdProfiles(Fields root) {
    List<BfdProfile> profiles = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Fields fields : root.maps("bfd-profiles")) {
      String name = fields.requiredText("name", "give the profile a name").orElse("");
      if (!name.isEmpty() && !names.add(name)) {
        fields.problem("name", "two profiles are called \"" + name + "\"", "rename one of them");
      }
      profiles.add(BgpAdvertisementReader.bfdProfile(name, fields));
      fields.rejectUnknown();
    }
    return profiles;
  }

  /**
   * Parses the ConfigMap's BGP peers. They have no names there, so they are named {@code peer1},
   * {@code peer2} and so on.
   */
  static List<BgpPeer> peers(Fields root, List<BfdProfile> profiles) {
    Set<String> known = new HashSet<>();
    profiles.forEach(profile -> known.add(profile.name()));
    List<BgpPeer> peers = new ArrayList<>();
    for (Fields fields : root.maps("peers")) {
      peers.add(peer("peer" + (peers.size() + 1), fields, known));
    }
    return peers;
  }

  private static BgpPeer peer(String name, Fields fields, Set<String> profiles) {
    long myAsn = asn(fields, "my-asn");
    long peerAsn = asn(fields, "peer-asn");
    if (fields.isBlank("peer-address")) {
      fields.problem("peer-address", "is missing", "give the router's address");
    }
    Times times = Timers.times(fields, Optional.of(DEFAULT_HOLD_TIME));
    boolean multiHop = fields.flag("ebgp-multihop").orElse(false);
    if (multiHop && myAsn != 0 && myAsn == peerAsn) {
      fields.problem("ebgp-multihop", "is for peers of another AS", "remove it");
    }
    BgpPeer peer =
        new BgpPeer(
            name,
            myAsn,
            new BgpPeer.RemoteAs.Fixed(peerAsn),
            Optional.empty(),
            new BgpPeer.Neighbor.At(
                AddressReader.address(fields, "peer-address")
                    .orElse(IpAddress.first(IpFamily.IPV4))),
            AddressReader.address(fields, "source-address"),
            port(fields),
            times.hold(),
            times.keepalive(),
            Optional.empty(),
            AddressReader.address(fields, "router-id"),
            fields.maps("node-selectors").stream().map(SelectorReader::read).toList(),
            fields
                .text("password")
                .filter(text -> !text.isEmpty())
                .map(BgpPeer.Authentication.Password::new),
            profile(fields, profiles),
            false,
            multiHop,
            "",
            false);
    fields.rejectUnknown();
    return peer;
  }

  /**
   * Returns the peer's TCP port, or 179 if {@code peer-port} is missing or 0. Programs that
   * generate the ConfigMap write 0 for a port that is not set.
   */
  private static int port(Fields fields) {
    int port = fields.number("peer-port", 0, 65_535).orElse(0L).intValue();
    return port == 0 ? BgpPeer.DEFAULT_PORT : port;
  }

  private static Optional<String> profile(Fields fields, Set<String> profiles) {
    Optional<String> profile = fields.text("bfd-profile").filter(name -> !name.isEmpty());
    if (profile.isPresent() && !profiles.contains(profile.get())) {
      fields.problem(
          "bfd-profile", "there is no profile \"" + profile.get() + "\"", "add it to bfd-profiles");
    }
    return profile;
  }

  private static long asn(Fields fields, String field) {
    if (!fields.has(field)) {
      fields.problem(field, "is missing", "give an AS number");
    }
    return fields.number(field, 1, PeerReader.MAX_ASN).orElse(0L);
  }

  /**
   * Parses the {@code bgp-advertisements} of one pool in the ConfigMap. A pool of protocol {@code
   * bgp} that lists none gets a default advertisement, which announces each address as a host
   * route.
   *
   * @param count how many advertisements the earlier pools have; the new ones are numbered from
   *     there, as in {@code bgpadvertisement3}
   */
  static List<BgpAdvertisement> advertisements(
      Fields pool,
      String name,
      List<IpRange> ranges,
      Map<String, BgpCommunity> communities,
      int count,
      boolean isBgp) {
    List<BgpAdvertisement> all = new ArrayList<>();
    List<IpRange> narrowest =
        Stream.of(IpFamily.values())
            .flatMap(
                family ->
                    ranges.stream()
                        .filter(range -> range.family() == family)
                        .max(Comparator.comparing(Prefixes::longest))
                        .stream())
            .toList();
    for (Fields fields : pool.maps("bgp-advertisements")) {
      int number = count + all.size() + 1;
      all.add(advertisement("bgpadvertisement" + number, fields, name, narrowest, communities));
    }
    if (!isBgp && !all.isEmpty()) {
      pool.problem(
          "bgp-advertisements",
          "is not allowed in a pool of protocol layer2",
          "remove it, or make the pool's protocol bgp");
    }
    if (isBgp && all.isEmpty()) {
      all.add(forPool("bgpadvertisement" + (count + 1), name, 32, 128, 0, Set.of()));
    }
    return all;
  }

  private static BgpAdvertisement forPool(
      String name,
      String pool,
      int length,
      int lengthV6,
      long localPref,
      Set<BgpCommunity> communities) {
    return new BgpAdvertisement(
        name,
        length,
        lengthV6,
        localPref,
        communities,
        Set.of(pool),
        List.of(),
        List.of(),
        Set.of(),
        List.of(),
        0);
  }

  private static BgpAdvertisement advertisement(
      String name,
      Fields fields,
      String pool,
      List<IpRange> narrowest,
      Map<String, BgpCommunity> communities) {
    int length = aggregation(fields, "aggregation-length", 32, narrowest);
    int lengthV6 = aggregation(fields, "aggregation-length-v6", 128, narrowest);
    Set<BgpCommunity> resolved = new HashSet<>();
    List<String> given = fields.texts("communities");
    for (int i = 0; i < given.size(); i++) {
      String text = given.get(i);
      Optional<BgpCommunity> community =
          Optional.ofNullable(communities.get(text)).or(() -> BgpCommunity.tryParse(text));
      community.ifPresent(resolved::add);
      if (community.isEmpty()) {
        fields.itemProblem(
            "communities",
            i,
            "\"" + Value.shorten(text) + "\" is neither a community nor a name for one",
            "give two numbers such as 65535:65281, or add the name to bgp-communities");
      }
    }
    long localPref = fields.number("localpref", 0, 0xffffffffL).orElse(0L);
    fields.rejectUnknown();
    return forPool(name, pool, length, lengthV6, localPref, resolved);
  }

  /**
   * Returns an advertisement's aggregation length. Reports an error if the aggregate route would be
   * wider than the smallest CIDR block of the pool. This is stricter than the rule for a
   * BGPAdvertisement, which considers only the largest block of each range.
   *
   * @param narrowest for each IP family, the pool's range that has the smallest CIDR block
   */
  private static int aggregation(Fields fields, String field, int bits, List<IpRange> narrowest) {
    int length = fields.number(field, 1, bits).orElse((long) bits).intValue();
    for (IpRange range : narrowest) {
      if (range.family().bits() == bits && Prefixes.longest(range) > length) {
        fields.problem(
            field,
            "/" + length + " would announce more than the pool's " + range,
            "give at least " + Prefixes.longest(range));
        break;
      }
    }
    return length;
  }
}
