package io.herald.configuration;

import com.google.gson.JsonObject;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts MetalLB's v0.9 ConfigMap to equivalent custom resources, and validates the result. Pools
 * and BFD profiles keep their names where Kubernetes allows it. Peers and advertisements have no
 * names in the ConfigMap, so they are numbered in the order of its text.
 */
public final class LegacyConverter {

  private static final int MAX_NAME_LENGTH = 63;

  private final ObjectRef source;
  private final String namespace;
  private final List<Map<String, Object>> resources = new ArrayList<>();
  private final List<ConfigurationProblem> problems = new ArrayList<>();
  private final Map<BgpCommunity, String> communityNames = new HashMap<>();
  private final Set<String> written = new HashSet<>();
  private Map<String, String> poolNames = Map.of();
  private Map<String, String> profileNames = Map.of();

  private LegacyConverter(ObjectRef source, String namespace) {
    this.source = source;
    this.namespace = namespace;
  }

  /**
   * Converts the ConfigMap to custom resources in {@code namespace}. If the ConfigMap is invalid,
   * the result has only its problems.
   */
  public static Conversion convert(ConfigMapSource source, String namespace) {
    ParseResult result = ConfigMapReader.readInOrder(source);
    return result.isValid()
        ? new LegacyConverter(source.ref(), namespace).convert(result.parsed(), result.problems())
        : new Conversion(List.of(), result.problems());
  }

  /**
   * The custom resources that replace a ConfigMap, and the problems found while converting it.
   *
   * @param resources each resource as a tree of maps, lists, strings, numbers and booleans, in the
   *     order in which to apply them; empty if the ConfigMap is invalid
   * @param problems the errors that prevent the conversion, and reports of skipped addresses,
   *     renamed pools and pools that are not announced
   */
  public record Conversion(
      List<Map<String, Object>> resources, List<ConfigurationProblem> problems) {

    public Conversion {
      resources = List.copyOf(resources);
      problems = List.copyOf(problems);
    }
  }

  private Conversion convert(Configuration parsed, List<ConfigurationProblem> found) {
    // Both the ConfigMap and the converted resources are validated, so avoid duplicate warnings.
    // Skip the ConfigMap's warning that a pool has no BGP peer, which the converted pool gets too.
    // Warnings about addresses are taken only from the ConfigMap, which has line numbers.
    found.stream().filter(warning -> !warning.field().endsWith(".protocol")).forEach(problems::add);
    poolNames = names(parsed.pools().stream().map(AddressPool::name).toList(), "pool");
    profileNames =
        names(parsed.bgp().bfdProfiles().stream().map(BfdProfile::name).toList(), "bfd-profile");
    poolNames.forEach(this::warnIfRenamed);
    Map<String, BgpCommunity> aliases = usable(parsed.bgp().communities());
    aliases.forEach((name, value) -> communityNames.putIfAbsent(value, name));
    parsed.bgp().peers().forEach(this::peer);
    parsed.pools().stream()
        .filter(pool -> !pool.ranges().isEmpty())
        .map(AddressPool::name)
        .forEach(written::add);
    parsed.pools().forEach(this::pool);
    parsed.bgp().advertisements().forEach(this::bgpAdvertisement);
    parsed
        .l2Advertisements()
        .forEach(ad -> advertisement("l2advertisement", "L2Advertisement", ad.pools(), Map.of()));
    parsed.bgp().bfdProfiles().forEach(this::bfdProfile);
    communities(aliases);
    readBack().problems().stream()
        .filter(problem -> problem.isError() || !problem.field().startsWith("spec.addresses"))
        .forEach(problems::add);
    boolean refused = problems.stream().anyMatch(ConfigurationProblem::isInvalidating);
    return new Conversion(refused ? List.of() : resources, problems);
  }

  /**
   * Parses and validates the generated custom resources, as if they had been applied to a cluster.
   */
  private ParseResult readBack() {
    List<ResourceSource> sources = new ArrayList<>();
    for (Map<String, Object> resource : resources) {
      String version = String.valueOf(resource.get("apiVersion"));
      String kind = String.valueOf(resource.get("kind"));
      JsonObject tree = (JsonObject) Records.write(resource);
      String name = Json.text(tree, "metadata", "name");
      sources.add(
          new ResourceSource(
              new ObjectRef(version, kind, namespace, name, ""),
              Map.of(),
              Json.child(tree, "spec"),
              true));
    }
    return CustomResourceReader.read(new ConfigurationInput(Optional.empty(), sources, Map.of()));
  }

  /**
   * Returns the BGP community aliases that can be converted. A name that is blank, or that has a
   * colon and so looks like a literal community, is left out. The converted advertisements list the
   * value of such an alias instead.
   */
  private static Map<String, BgpCommunity> usable(Map<String, BgpCommunity> aliases) {
    Map<String, BgpCommunity> usable = new TreeMap<>(aliases);
    usable.keySet().removeIf(name -> name.isBlank() || name.contains(":"));
    return usable;
  }

  private void warnIfRenamed(String name, String newName) {
    if (!newName.equals(name)) {
      problems.add(
          ConfigurationProblem.warning(
              source,
              "address-pools",
              "pool \"" + Value.shorten(name) + "\" is called " + newName + " as a custom resource",
              "use the new name in the address-pool annotations of its Services"));
    }
  }

  private void add(String version, String kind, String name, Map<String, Object> spec) {
    add(version, kind, name, Map.of(), spec);
  }

  private void add(
      String version,
      String kind,
      String name,
      Map<String, String> annotations,
      Map<String, Object> spec) {
    Map<String, Object> metadata = new LinkedHashMap<>();
    metadata.put("name", name);
    metadata.put("namespace", namespace);
    put(metadata, "annotations", annotations, Map.of());
    Map<String, Object> resource = new LinkedHashMap<>();
    resource.put("apiVersion", "metallb.io/" + version);
    resource.put("kind", kind);
    resource.put("metadata", metadata);
    resource.put("spec", spec);
    resources.add(resource);
  }

  private String numbered(String prefix, String kind) {
    return prefix + (resources.stream().filter(r -> kind.equals(r.get("kind"))).count() + 1);
  }

  /**
   * Maps each given name to a valid Kubernetes object name. If two results would be equal, the
   * later one gets a suffix such as {@code -2}.
   */
  private static Map<String, String> names(List<String> given, String fallback) {
    Map<String, String> names = new LinkedHashMap<>();
    Set<String> taken = new HashSet<>();
    for (String oldName : given) {
      String wanted = resourceName(oldName, fallback);
      String name = wanted;
      for (int i = 2; !taken.add(name); i++) {
        name = truncate(wanted, MAX_NAME_LENGTH - 4) + "-" + i;
      }
      names.put(oldName, name);
    }
    return names;
  }

  /**
   * Converts a name to a valid Kubernetes object name, such as {@code My_Pool} to {@code my-pool}.
   * Returns {@code fallback} if no valid character is left.
   */
  public static String resourceName(String name, String fallback) {
    String text = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.-]", "-");
    text = text.replaceFirst("^[^a-z0-9]+", "");
    text = truncate(text, MAX_NAME_LENGTH).replaceAll("\\.[^a-z0-9]+|[^a-z0-9]+\\.", "-");
    return text.isEmpty() ? fallback : text;
  }

  private static String truncate(String text, int length) {
    return text.substring(0, Math.min(text.length(), length)).replaceFirst("[^a-z0-9]+$", "");
  }

  private void peer(BgpPeer peer) {
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("myASN", peer.myAsn());
    if (peer.remoteAs() instanceof RemoteAs.Fixed remote) {
      spec.put("peerASN", remote.number());
    }
    if (peer.neighbor() instanceof Neighbor.At at) {
      spec.put("peerAddress", at.address().toString());
    }
    peer.sourceAddress().map(IpAddress::toString).ifPresent(a -> spec.put("sourceAddress", a));
    put(spec, "peerPort", peer.port(), BgpPeer.DEFAULT_PORT);
    times(peer, spec);
    peer.routerId().map(IpAddress::toString).ifPresent(id -> spec.put("routerID", id));
    put(
        spec,
        "nodeSelectors",
        peer.nodeSelectors().stream().distinct().map(LegacyConverter::tree).toList(),
        List.of());
    if (peer.authentication().orElse(null) instanceof Authentication.Password password) {
      spec.put("password", password.text());
    }
    peer.bfdProfile().ifPresent(name -> spec.put("bfdProfile", profileNames.get(name)));
    put(spec, "ebgpMultiHop", peer.ebgpMultiHop(), false);
    add("v1beta2", "BGPPeer", peer.name(), spec);
  }

  /**
   * Adds the peer's hold time and keepalive time to {@code spec}. The keepalive time is omitted if
   * it has its default value, a third of the hold time.
   */
  private static void times(BgpPeer peer, Map<String, Object> spec) {
    Duration hold = peer.holdTime().orElse(Duration.ZERO);
    spec.put("holdTime", goDuration(hold));
    peer.keepaliveTime()
        .filter(time -> time.toSeconds() != hold.toSeconds() / 3)
        .ifPresent(time -> spec.put("keepaliveTime", goDuration(time)));
  }

  private static String goDuration(Duration time) {
    return time.toMillis() % 1000 == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
  }

  private static Map<String, Object> tree(LabelSelector selector) {
    Map<String, Object> tree = new LinkedHashMap<>();
    put(tree, "matchLabels", new TreeMap<>(selector.matchLabels()), Map.of());
    put(
        tree,
        "matchExpressions",
        selector.matchExpressions().stream().map(LegacyConverter::tree).toList(),
        List.of());
    return tree;
  }

  private static Map<String, Object> tree(LabelSelector.Requirement requirement) {
    Map<String, Object> tree = new LinkedHashMap<>();
    tree.put("key", requirement.key());
    tree.put(
        "operator",
        switch (requirement.operator()) {
          case IN -> "In";
          case NOT_IN -> "NotIn";
          case EXISTS -> "Exists";
          case DOES_NOT_EXIST -> "DoesNotExist";
        });
    put(tree, "values", requirement.values().stream().sorted().toList(), List.of());
    return tree;
  }

  /**
   * Adds an IPAddressPool for a pool of the ConfigMap. A pool without valid addresses is skipped,
   * because an IPAddressPool needs at least one.
   */
  private void pool(AddressPool pool) {
    if (pool.ranges().isEmpty()) {
      return;
    }
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("addresses", pool.ranges().stream().map(LegacyConverter::text).toList());
    put(spec, "autoAssign", pool.autoAssign(), true);
    put(spec, "avoidBuggyIPs", pool.avoidBuggyIps(), false);
    add(
        "v1beta1",
        "IPAddressPool",
        poolNames.getOrDefault(pool.name(), pool.name()),
        pool.permissions().annotations(),
        spec);
  }

  /** Formats the range as a CIDR if possible. */
  private static String text(IpRange range) {
    int prefix = Prefixes.longest(range);
    BigInteger size = BigInteger.ONE.shiftLeft(range.family().bits() - prefix);
    return range.size().equals(size) ? range.first() + "/" + prefix : range.toString();
  }

  private void bgpAdvertisement(BgpAdvertisement given) {
    Map<String, Object> spec = new LinkedHashMap<>();
    put(spec, "aggregationLength", given.aggregationLength(), 32);
    put(spec, "aggregationLengthV6", given.aggregationLengthV6(), 128);
    put(spec, "localPref", given.localPref(), 0L);
    put(
        spec,
        "communities",
        given.communities().stream()
            .map(value -> communityNames.getOrDefault(value, value.toString()))
            .sorted()
            .toList(),
        List.of());
    advertisement("bgpadvertisement", "BGPAdvertisement", given.pools(), spec);
  }

  private void advertisement(
      String prefix, String kind, Set<String> named, Map<String, Object> rest) {
    List<String> pools = named.stream().filter(written::contains).toList();
    if (pools.isEmpty()) {
      return;
    }
    Map<String, Object> spec = new LinkedHashMap<>(rest);
    spec.put(
        "ipAddressPools",
        pools.stream().map(pool -> poolNames.getOrDefault(pool, pool)).sorted().toList());
    add("v1beta1", kind, numbered(prefix, kind), spec);
  }

  private void bfdProfile(BfdProfile profile) {
    Map<String, Object> spec = new LinkedHashMap<>();
    profile.receiveInterval().ifPresent(time -> spec.put("receiveInterval", time));
    profile.transmitInterval().ifPresent(time -> spec.put("transmitInterval", time));
    profile.detectMultiplier().ifPresent(count -> spec.put("detectMultiplier", count));
    profile.echoInterval().ifPresent(time -> spec.put("echoInterval", time));
    put(spec, "echoMode", profile.echoMode(), false);
    put(spec, "passiveMode", profile.passiveMode(), false);
    profile.minimumTtl().ifPresent(ttl -> spec.put("minimumTtl", ttl));
    add("v1beta1", "BFDProfile", profileNames.getOrDefault(profile.name(), ""), spec);
  }

  /** Adds a field to {@code spec}, unless its value is the default. */
  private static void put(
      Map<String, Object> spec, String field, Object value, Object defaultValue) {
    if (!value.equals(defaultValue)) {
      spec.put(field, value);
    }
  }

  private void communities(Map<String, BgpCommunity> communities) {
    if (communities.isEmpty()) {
      return;
    }
    List<Map<String, Object>> list = new ArrayList<>();
    communities.forEach(
        (name, value) -> {
          Map<String, Object> entry = new LinkedHashMap<>();
          entry.put("name", name);
          entry.put("value", value.toString());
          list.add(entry);
        });
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("communities", list);
    add("v1beta1", "Community", "communities", spec);
  }
}
