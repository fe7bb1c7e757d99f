package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.L2Advertisement;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Parses and validates all custom resources of group {@code metallb.io} as one configuration.
 *
 * <p>The reader repeats the checks of the CRD schemas, because the cluster may have other versions
 * of the CRDs, such as MetalLB's. Unknown fields are errors in a file. In an object from an API
 * server they are ignored, because a newer CRD may have added them.
 */
public final class CustomResourceReader {

  /**
   * The kinds of group {@code metallb.io} that Herald writes to report its status. They are not
   * configuration.
   */
  private static final Set<String> STATUS_ONLY =
      Set.of("ServiceL2Status", "ServiceBGPStatus", "ConfigurationState");

  private final ConfigurationInput input;
  private final Predicate<ObjectRef> changed;
  private final List<ConfigurationProblem> problems = new ArrayList<>();
  private final CommunityAliases aliases = new CommunityAliases();

  private CustomResourceReader(ConfigurationInput input, Predicate<ObjectRef> changed) {
    this.input = input;
    this.changed = changed;
  }

  public static boolean reads(ObjectRef object) {
    return versions(object.kind()).contains(object.apiVersion());
  }

  public static List<String> kinds() {
    return Stream.of(ResourceKind.values()).map(ResourceKind::kind).sorted().toList();
  }

  public static List<String> versions(String kind) {
    return ResourceKind.of(kind).map(ResourceKind::versions).orElse(List.of());
  }

  public static boolean isStatusOnly(String kind) {
    return STATUS_ONLY.contains(kind);
  }

  /** Reads the custom resources and ignores the ConfigMap. */
  public static ParseResult read(ConfigurationInput input) {
    return read(input, object -> false);
  }

  /**
   * Parses the custom resources. If two pools overlap and only one of them has {@code changed}, the
   * error is reported for that pool.
   */
  static ParseResult read(ConfigurationInput input, Predicate<ObjectRef> changed) {
    return new CustomResourceReader(input, changed).read();
  }

  /**
   * Parses one BGPPeer without checking it against other objects. Returns empty if the peer has an
   * error.
   */
  public static Optional<BgpPeer> peer(ResourceSource source) {
    Problems found = new Problems(source.ref());
    List<BgpPeer> parsed = new ArrayList<>();
    found.runGuarded(
        () -> parsed.add(PeerReader.peer(source, Fields.ofResource(source.spec(), "spec", found))));
    return found.found().stream().anyMatch(ConfigurationProblem::isError)
        ? Optional.empty()
        : parsed.stream().findFirst();
  }

  private ParseResult read() {
    List<ConfigurationRules.Entry> entries = new ArrayList<>();
    List<AddressPool> pools =
        each(
            "IPAddressPool",
            (source, fields) -> PoolReader.pool(source, fields, entries, problems::add));
    problems.addAll(ConfigurationRules.overlaps(entries, changed));
    List<L2Advertisement> l2Advertisements =
        each("L2Advertisement", L2AdvertisementReader::advertisement);
    Configuration parsed = new Configuration(pools, l2Advertisements, bgp());
    References references = new References(input);
    problems.addAll(references.check(parsed));
    PoolNetworkReader.checkTotal(pools, references).ifPresent(problems::add);
    // Check the valid BGP objects for conflicts even if other objects have errors, so that users
    // see all errors at once.
    problems.addAll(
        new BgpRules(references, input.nodeLabels().values()).check(withoutInvalid(parsed)));
    return new ParseResult(
        parsed,
        problems.stream().map(aliases::withPossibleCauses).toList(),
        ConfigurationRules.overlapping(entries),
        aliases.incompleteAdvertisements());
  }

  /** Returns the configuration without the BGP objects that have an error. */
  private Configuration withoutInvalid(Configuration parsed) {
    BgpConfiguration bgp = parsed.bgp();
    return new Configuration(
        parsed.pools(),
        parsed.l2Advertisements(),
        new BgpConfiguration(
            validOnly("BGPPeer", bgp.peers(), BgpPeer::name),
            validOnly("BGPAdvertisement", bgp.advertisements(), BgpAdvertisement::name),
            validOnly("BFDProfile", bgp.bfdProfiles(), BfdProfile::name),
            bgp.communities(),
            bgp.peerObjects()));
  }

  private <T> List<T> validOnly(String kind, List<T> all, Function<T, String> name) {
    Set<String> invalid = ParseResult.empty(problems).invalidNames(kind);
    return all.stream().filter(object -> !invalid.contains(name.apply(object))).toList();
  }

  private BgpConfiguration bgp() {
    List<BfdProfile> profiles =
        each(
            "BFDProfile",
            (source, spec) -> BgpAdvertisementReader.bfdProfile(source.ref().name(), spec));
    each(
        "Community",
        (source, fields) -> {
          aliases.read(source.ref(), fields, source.asWritten());
          return source;
        });
    List<BgpPeer> peers = each("BGPPeer", PeerReader::peer);
    List<BgpAdvertisement> advertisements =
        each(
            "BGPAdvertisement",
            (source, fields) -> BgpAdvertisementReader.advertisement(source, fields, aliases));
    return new BgpConfiguration(
        peers, advertisements, profiles, aliases.values(), objects("BGPPeer"));
  }

  /**
   * Parses every object of a kind with {@code reader}, and collects their problems. The objects are
   * sorted by name, so that the result does not depend on the order in which they arrived.
   */
  private <T> List<T> each(String kind, BiFunction<ResourceSource, Fields, T> reader) {
    List<T> parsed = new ArrayList<>();
    for (ResourceSource source : byName(kind)) {
      Problems found = new Problems(source.ref());
      found.runGuarded(
          () -> {
            Fields fields = Fields.ofResource(source.spec(), "spec", found);
            parsed.add(reader.apply(source, fields));
            fields.reportUnknown(source.asWritten());
          });
      problems.addAll(found.found());
    }
    return parsed;
  }

  private Map<String, ObjectRef> objects(String kind) {
    Map<String, ObjectRef> objects = new HashMap<>();
    input.ofKind(kind).forEach(source -> objects.put(source.ref().name(), source.ref()));
    return objects;
  }

  private List<ResourceSource> byName(String kind) {
    List<ResourceSource> sources = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (ResourceSource source : input.ofKind(kind)) {
      if (names.add(source.ref().name())) {
        sources.add(source);
      } else {
        problems.add(
            new ConfigurationProblem(
                source.ref(),
                "metadata.name",
                "two objects of kind " + kind + " have this name",
                "rename one of them"));
      }
    }
    sources.sort(Comparator.comparing(source -> source.ref().name()));
    return sources;
  }
}
