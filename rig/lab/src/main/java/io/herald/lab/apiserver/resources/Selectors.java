package io.herald.lab.apiserver.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Label and field selectors as {@code kubectl -l} and {@code --field-selector} take them. */
public final class Selectors {
  // Commas inside parentheses belong to a set of values.
  private static final Pattern SPLIT = Pattern.compile("\\s*,(?![^()]*\\))\\s*");
  private static final Pattern SET = Pattern.compile("([^\\s!=]+)\\s+(in|notin)\\s*\\(([^)]*)\\)");
  private static final Pattern EQUALITY = Pattern.compile("([^\\s!=]+)\\s*(==|=|!=)\\s*(\\S*)");
  private static final Pattern EXISTENCE = Pattern.compile("(!?)([^\\s!=]+)");

  private Selectors() {}

  /**
   * Returns a predicate on stored objects.
   *
   * @throws ApiException if a selector cannot be parsed
   */
  public static Predicate<ObjectNode> of(String labels, String fields) {
    Predicate<ObjectNode> all = object -> true;
    for (var term : SPLIT.split(labels)) {
      if (!term.isBlank()) {
        var test = label(term);
        all = all.and(object -> test.test(Json.at(object, "metadata", "labels")));
      }
    }
    for (var term : SPLIT.split(fields)) {
      if (!term.isBlank()) {
        all = all.and(field(term));
      }
    }
    return all;
  }

  private static Predicate<JsonNode> label(String term) {
    var set = SET.matcher(term);
    if (set.matches()) {
      var values = Set.copyOf(Arrays.asList(set.group(3).strip().split("\\s*,\\s*")));
      boolean in = set.group(2).equals("in");
      return labels -> values.contains(value(labels, set.group(1))) == in;
    }
    var equality = EQUALITY.matcher(term);
    if (equality.matches()) {
      boolean equal = !equality.group(2).equals("!=");
      return labels -> equality.group(3).equals(value(labels, equality.group(1))) == equal;
    }
    var existence = EXISTENCE.matcher(term);
    if (existence.matches()) {
      return labels -> labels.has(existence.group(2)) == existence.group(1).isEmpty();
    }
    throw ApiException.badRequest("unable to parse requirement: " + term);
  }

  // An absent label matches no value, not even the empty string.
  private static String value(JsonNode labels, String key) {
    return labels.has(key) ? labels.get(key).asText() : "\0";
  }

  private static Predicate<ObjectNode> field(String term) {
    var equality = EQUALITY.matcher(term);
    if (!equality.matches()) {
      throw ApiException.badRequest("invalid selector: " + term);
    }
    // Events are stored in the form of the core group.
    var path = equality.group(1).replaceFirst("^regarding\\.", "involvedObject.").split("\\.");
    boolean equal = !equality.group(2).equals("!=");
    return object -> equality.group(3).equals(Json.text(object, path)) == equal;
  }
}
