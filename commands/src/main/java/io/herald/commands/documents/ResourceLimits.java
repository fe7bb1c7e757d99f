package io.herald.commands.documents;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.commands.documents.SchemaCheck.Violation;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds values in a custom resource file that the API server would reject under Herald's CRDs,
 * although a speaker could parse them: lists and strings that are too long, and stray spaces.
 * Speakers do not enforce these limits, because the cluster may have other CRDs, such as MetalLB's.
 * {@code ResourceLimitsTest} checks that the limits here match the CRDs.
 */
final class ResourceLimits {

  private static final Map<String, Integer> MAX_ITEMS =
      Map.ofEntries(
          Map.entry("addresses", 512),
          Map.entry("communities", 512),
          Map.entry("interfaces", 1024),
          Map.entry("ipAddressPools", 1024),
          Map.entry("ipAddressPoolSelectors", 1024),
          Map.entry("matchExpressions", 32),
          Map.entry("namespaces", 1024),
          Map.entry("namespaceSelectors", 1024),
          Map.entry("nodeSelectors", 1024),
          Map.entry("peers", 1024),
          Map.entry("preferredNodeSelectors", 1024),
          Map.entry("serviceSelectors", 1024),
          Map.entry("suffixes", 32));

  /**
   * The most characters that the CRDs allow in a string, by field name. If the field is a list, the
   * limit applies to each item.
   */
  private static final Map<String, Integer> MAX_LENGTH =
      Map.ofEntries(
          Map.entry("addresses", 90),
          Map.entry("bfdProfile", 253),
          Map.entry("communities", 253),
          Map.entry("connectTime", 32),
          Map.entry("holdTime", 32),
          Map.entry("interface", 15),
          Map.entry("interfaces", 253),
          Map.entry("ipAddressPools", 253),
          Map.entry("keepaliveTime", 32),
          Map.entry("name", 253),
          Map.entry("namespace", 63),
          Map.entry("namespaces", 63),
          Map.entry("password", 1024),
          Map.entry("peers", 253),
          Map.entry("suffixes", 90),
          Map.entry("vrf", 15));

  private static final Set<String> DURATIONS = Set.of("connectTime", "holdTime", "keepaliveTime");

  private static final Set<String> WITHOUT_SPACES =
      Set.of("addresses", "dynamicASN", "peerAddress", "routerID", "sourceAddress");

  private final List<Violation> violations = new ArrayList<>();

  private ResourceLimits() {}

  static List<Violation> violations(Document resource) {
    ResourceLimits limits = new ResourceLimits();
    limits.check("spec", Json.child(resource.content(), "spec"), "spec");
    return limits.violations;
  }

  private void check(String name, JsonElement value, String path) {
    // Check each field of a map, except within matchLabels. The keys there are the user's label
    // names, which could be mistaken for fields with a limit, such as "name".
    if (value instanceof JsonObject object && !name.equals("matchLabels")) {
      object.asMap().forEach((key, child) -> check(key, child, path + "." + key));
    } else if (value instanceof JsonArray list) {
      int max = MAX_ITEMS.getOrDefault(name, Integer.MAX_VALUE);
      if (list.size() > max) {
        violations.add(
            new Violation(
                path,
                "has %d items, and the API server accepts at most %d".formatted(list.size(), max),
                "remove some, or split the object in two"));
      }
      for (int i = 0; i < list.size(); i++) {
        check(name, list.get(i), path + "[" + i + "]");
      }
    } else if (value instanceof JsonPrimitive scalar && scalar.isString()) {
      checkString(name, scalar.getAsString(), path);
    }
  }

  private void checkString(String name, String text, String path) {
    int length = text.codePointCount(0, text.length());
    int max = MAX_LENGTH.getOrDefault(name, Integer.MAX_VALUE);
    boolean isRange = name.equals("addresses") && text.matches("[^-\\t\\r\\n]+-[^\\t\\r\\n]+");
    if (length > max) {
      violations.add(
          new Violation(
              path,
              "has %d characters, and the API server accepts at most %d".formatted(length, max),
              "shorten it"));
    } else if (text.isBlank() && (DURATIONS.contains(name) || name.equals("dynamicASN"))) {
      violations.add(
          new Violation(path, "is empty, which the API server rejects", "remove the field"));
    } else if (WITHOUT_SPACES.contains(name) && !isRange && !text.equals(text.strip())) {
      violations.add(
          new Violation(path, "begins or ends with white space", "remove the white space"));
    } else if (DURATIONS.contains(name) && text.matches("\\+.*|.*[µμ].*")) {
      violations.add(
          new Violation(path, "has a + or a µ, which the API server rejects", "write it like 90s"));
    }
  }
}
