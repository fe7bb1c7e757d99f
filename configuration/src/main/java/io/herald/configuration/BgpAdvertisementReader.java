package io.herald.configuration;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpCommunity;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the custom resources BGPAdvertisement and BFDProfile. */
final class BgpAdvertisementReader {

  private static final int MAX_COMMUNITIES = 63;

  private static final int MAX_PREPENDS = 10;

  private BgpAdvertisementReader() {}

  static BgpAdvertisement advertisement(
      ResourceSource source, Fields spec, CommunityAliases aliases) {
    int length = spec.number("aggregationLength", 1, 32).orElse(32L).intValue();
    int lengthV6 = spec.number("aggregationLengthV6", 1, 128).orElse(128L).intValue();
    List<LabelSelector> serviceSelectors = SelectorReader.distinct(spec, "serviceSelectors");
    if (!serviceSelectors.isEmpty() && (length != 32 || lengthV6 != 128)) {
      spec.problem(
          "serviceSelectors",
          "cannot be used with an aggregation length, because the aggregate route would also cover Services that are not selected",
          "remove it, or remove aggregationLength and aggregationLengthV6");
    }
    return new BgpAdvertisement(
        source.ref().name(),
        length,
        lengthV6,
        spec.number("localPref", 0, 0xffffffffL).orElse(0L),
        communities(source.ref(), spec, aliases),
        new HashSet<>(spec.distinctTexts("ipAddressPools")),
        SelectorReader.distinct(spec, "ipAddressPoolSelectors"),
        SelectorReader.distinct(spec, "nodeSelectors"),
        new HashSet<>(spec.distinctTexts("peers")),
        serviceSelectors,
        spec.number("asPathPrepend", 1, MAX_PREPENDS).orElse(0L).intValue());
  }

  private static Set<BgpCommunity> communities(
      ObjectRef object, Fields spec, CommunityAliases aliases) {
    List<String> given = spec.distinctTexts("communities");
    if (given.size() > MAX_COMMUNITIES) {
      spec.problem(
          "communities", "has " + given.size() + " entries", "give at most " + MAX_COMMUNITIES);
    }
    Map<String, BgpCommunity> known = aliases.values();
    Set<BgpCommunity> communities = new HashSet<>();
    for (int i = 0; i < given.size(); i++) {
      String text = given.get(i);
      Optional<BgpCommunity> community =
          Optional.ofNullable(known.get(text)).or(() -> BgpCommunity.tryParse(text));
      if (community.isEmpty() && !aliases.isDefined(text)) {
        unknown(spec, i, text);
      }
      aliases.recordUse(object, spec.path("communities") + "[" + i + "]", text);
      community.ifPresent(communities::add);
    }
    return communities;
  }

  private static void unknown(Fields spec, int index, String text) {
    if (text.contains(":")) {
      spec.itemProblem(
          "communities",
          index,
          "\"" + Value.shorten(text) + "\" is not a BGP community",
          CommunityAliases.FORMAT_HINT);
    } else {
      spec.itemProblem(
          "communities",
          index,
          "no Community defines \"" + Value.shorten(text) + "\"",
          "create a Community with this name among its communities, or remove it");
    }
  }

  static BfdProfile bfdProfile(String name, Fields fields) {
    return new BfdProfile(
        name,
        number(fields, "receiveInterval", 10, 60_000),
        number(fields, "transmitInterval", 10, 60_000),
        number(fields, "detectMultiplier", 2, 255),
        number(fields, "echoInterval", 10, 60_000),
        fields.flag(fields.key("echoMode")).orElse(false),
        fields.flag(fields.key("passiveMode")).orElse(false),
        number(fields, "minimumTtl", 1, 254));
  }

  private static Optional<Integer> number(Fields fields, String field, int min, int max) {
    return fields.number(fields.key(field), min, max).map(Long::intValue);
  }
}
