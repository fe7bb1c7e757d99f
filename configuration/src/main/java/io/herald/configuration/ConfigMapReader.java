package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses and validates the YAML text in MetalLB's v0.9 ConfigMap. Unknown and repeated keys are
 * errors. The ConfigMap has no layer 2 advertisements, so one is generated for each pool of
 * protocol {@code layer2}.
 */
public final class ConfigMapReader {

  private final ConfigMapSource source;
  private final Problems problems;
  private final List<AddressPool> pools = new ArrayList<>();
  private final List<L2Advertisement> l2Advertisements = new ArrayList<>();
  private final List<BgpAdvertisement> bgpAdvertisements = new ArrayList<>();
  private boolean hasPeers;
  private final List<ConfigurationRules.Entry> entries = new ArrayList<>();

  private ConfigMapReader(ConfigMapSource source) {
    this.source = source;
    this.problems = new Problems(source.ref());
  }

  public static ParseResult read(ConfigMapSource source) {
    ParseResult inOrder = readInOrder(source);
    return inOrder.isValid()
        ? ParseResult.of(byName(inOrder.parsed()), inOrder.problems())
        : inOrder;
  }

  private static Configuration byName(Configuration parsed) {
    return new Configuration(
        parsed.pools().stream().sorted(Comparator.comparing(AddressPool::name)).toList(),
        parsed.l2Advertisements().stream()
            .sorted(Comparator.comparing(L2Advertisement::name))
            .toList(),
        parsed.bgp());
  }

  /**
   * Parses the ConfigMap and keeps the pools in the order of its text, whereas {@link #parsed}
   * sorts them by name.
   */
  static ParseResult readInOrder(ConfigMapSource source) {
    ConfigMapReader reader = new ConfigMapReader(source);
    if (source.decodingError().isPresent()) {
      reader.problems.add(
          "binaryData." + ConfigMapSource.KEY,
          source.decodingError().get(),
          "save the file as UTF-8 and create the ConfigMap again");
      return ParseResult.empty(reader.problems.found());
    }
    if (source.text().isEmpty()) {
      reader.problems.add(
          "data", "has no key \"config\"", "put the configuration under data.config");
      return ParseResult.empty(reader.problems.found());
    }
    List<ParseResult> parsed = new ArrayList<>();
    reader.problems.runGuarded(() -> parsed.add(reader.read(source.text().get())));
    return parsed.isEmpty() ? ParseResult.empty(reader.problems.found()) : parsed.get(0);
  }

  private ParseResult read(String text) {
    Fields root = Fields.of(YamlTree.parse(text, problems), "", problems);
    Map<String, BgpCommunity> communities = BgpReader.communities(root);
    List<BfdProfile> profiles = BgpReader.bfdProfiles(root);
    List<BgpPeer> peers = BgpReader.peers(root, profiles);
    hasPeers = !peers.isEmpty();
    Set<String> names = new HashSet<>();
    for (Fields fields : root.maps("address-pools")) {
      String name = pool(fields, communities);
      if (!name.isEmpty() && !names.add(name)) {
        fields.problem("name", "two pools are called \"" + name + "\"", "rename one of them");
      }
    }
    root.rejectUnknown();
    ConfigurationRules.overlaps(entries)
        .forEach(problem -> problems.add(problem.field(), problem.message(), problem.fix()));
    BgpConfiguration bgp =
        new BgpConfiguration(
            peers,
            bgpAdvertisements,
            profiles,
            communities,
            peers.stream().collect(Collectors.toMap(BgpPeer::name, peer -> source.ref())));
    return ParseResult.of(new Configuration(pools, l2Advertisements, bgp), problems.found());
  }

  /**
   * Parses one entry of {@code address-pools}, adds the pool and its advertisements to this
   * reader's lists, and returns the pool's name.
   */
  private String pool(Fields fields, Map<String, BgpCommunity> communities) {
    String name = fields.requiredText("name", "give the pool a name").orElse("");
    Optional<String> protocol = protocol(fields);
    List<IpRange> ranges = AddressReader.ranges(source.ref(), name, fields, entries);
    boolean avoidBuggyIps = fields.flag("avoid-buggy-ips").orElse(false);
    boolean autoAssign = fields.flag("auto-assign").orElse(true);
    boolean isBgp = !protocol.equals(Optional.of("layer2"));
    bgpAdvertisements.addAll(
        BgpReader.advertisements(
            fields, name, ranges, communities, bgpAdvertisements.size(), isBgp));
    if (protocol.equals(Optional.of("bgp")) && !hasPeers) {
      fields.warning(
          "protocol", References.NO_NEIGHBOR, "add the neighbor to peers, or give layer2");
    }
    if (!isBgp) {
      l2Advertisements.add(announcing(name));
    }
    fields.rejectUnknown();
    pools.add(
        new AddressPool(name, Map.of(), ranges, autoAssign, avoidBuggyIps, Optional.empty())
            .withPermissions(source.permissions()));
    return name;
  }

  private static Optional<String> protocol(Fields fields) {
    String fix = "give layer2 or bgp";
    Optional<String> text = fields.requiredText("protocol", fix);
    if (text.isPresent() && !Set.of("layer2", "bgp").contains(text.get())) {
      fields.problem("protocol", "unknown protocol \"" + Value.shorten(text.get()) + "\"", fix);
    }
    return text;
  }

  private static L2Advertisement announcing(String pool) {
    return new L2Advertisement(
        pool, Set.of(pool), List.of(), List.of(), Set.of(), List.of(), List.of());
  }
}
