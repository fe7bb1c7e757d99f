package io.herald.configuration;

import io.herald.model.config.BgpCommunity;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the aliases (names for BGP community values) that the Community resources define, and
 * tracks their use in BGPAdvertisements.
 *
 * <p>An alias with an invalid value still counts as defined, so that the advertisements that use it
 * report no further errors. An alias takes precedence over a literal community with the same text.
 */
final class CommunityAliases {

  static final String FORMAT_HINT =
      "give two numbers up to 65535 such as 65000:100, or large: and three numbers such as"
          + " large:65000:1:2";

  private final Map<String, BgpCommunity> values = new HashMap<>();
  private final Map<String, ObjectRef> owners = new HashMap<>();
  private final Map<ObjectRef, List<ObjectRef>> competitors = new HashMap<>();
  private final Set<String> invalidOrAmbiguous = new HashSet<>();
  private final Set<Use> undefined = new HashSet<>();
  private final Set<String> incomplete = new HashSet<>();

  private record Use(ObjectRef object, String field) {}

  void read(ObjectRef object, Fields spec, boolean strict) {
    for (Fields fields : spec.maps("communities")) {
      String alias = fields.text("name").orElse("");
      Optional<BgpCommunity> value = value(fields);
      checkName(object, fields, alias);
      value.ifPresent(known -> values.putIfAbsent(alias, known));
      if (value.isEmpty() || !value.get().equals(values.get(alias))) {
        invalidOrAmbiguous.add(alias);
      }
      fields.reportUnknown(strict);
    }
  }

  private static Optional<BgpCommunity> value(Fields fields) {
    Optional<String> text = fields.requiredText("value", FORMAT_HINT);
    Optional<BgpCommunity> value = text.flatMap(BgpCommunity::tryParse);
    if (text.isPresent() && value.isEmpty()) {
      fields.problem(
          "value", "\"" + Value.shorten(text.get()) + "\" is not a BGP community", FORMAT_HINT);
    }
    return value;
  }

  private void checkName(ObjectRef object, Fields fields, String alias) {
    if (alias.isBlank()) {
      fields.warning("name", "is missing, so the value cannot be used", "give it a name");
    }
    ObjectRef owner = owners.putIfAbsent(alias, object);
    if (owner != null) {
      competitors.computeIfAbsent(object, unused -> new ArrayList<>()).add(owner);
      fields.problem(
          "name",
          "\"" + Value.shorten(alias) + "\" appears twice, here and in " + owner,
          "remove or rename one of them");
    }
  }

  /** Returns whether a Community resource defines the alias, even if it gives an invalid value. */
  boolean isDefined(String alias) {
    return owners.containsKey(alias);
  }

  Map<String, BgpCommunity> values() {
    return Map.copyOf(values);
  }

  void recordUse(ObjectRef advertisement, String field, String text) {
    if (invalidOrAmbiguous.contains(text)) {
      incomplete.add(advertisement.name());
    } else if (!isDefined(text) && !text.contains(":")) {
      undefined.add(new Use(advertisement, field));
    }
  }

  /**
   * Returns the names of the BGPAdvertisements that use an alias whose value is invalid, or that is
   * defined twice with different values.
   */
  Set<String> incompleteAdvertisements() {
    return Set.copyOf(incomplete);
  }

  /**
   * Adds to a problem the Community resources that may have caused it, so that {@link
   * AcceptedChanges} can find the change to undo. A problem of a Community gets the other
   * Communities that define the same alias. The use of an undefined alias is marked as caused by a
   * missing Community.
   */
  ConfigurationProblem withPossibleCauses(ConfigurationProblem problem) {
    if (problem.object().kind().equals("Community")) {
      return problem.conflictingWith(
          competitors.getOrDefault(problem.object(), List.of()).toArray(ObjectRef[]::new));
    }
    return undefined.contains(new Use(problem.object(), problem.field()))
        ? problem.lacking("Community")
        : problem;
  }
}
