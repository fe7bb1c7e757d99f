package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem.Severity;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed fields from a YAML or JSON map, and reports missing and wrong values with their
 * paths. A wrong value is returned as absent instead of causing an exception, so that parsing
 * continues and finds every problem.
 */
final class Fields {

  static final String UNKNOWN_FIELD =
      "is unknown to Herald, which ignores it and whose CRD drops it";

  private final String path;
  private final int line;
  private final Map<String, Value> entries;
  private final Problems problems;
  private final boolean isResource;
  private final Set<String> known = new HashSet<>();

  private Fields(
      String path, int line, Map<String, Value> entries, Problems problems, boolean isResource) {
    this.path = path;
    this.line = line;
    this.entries = entries;
    this.problems = problems;
    this.isResource = isResource;
  }

  static Fields of(Value value, String path, Problems problems) {
    return of(value, path, problems, false);
  }

  /**
   * Returns the fields of a map in a custom resource. Unlike in the ConfigMap, the keys are in
   * camel case, and a string field does not accept an unquoted number or boolean.
   */
  static Fields ofResource(Value value, String path, Problems problems) {
    return of(value, path, problems, true);
  }

  private static Fields of(Value value, String path, Problems problems, boolean isResource) {
    if (value instanceof Value.Mapping mapping) {
      return new Fields(path, value.line(), mapping.entries(), problems, isResource);
    }
    if (!(value instanceof Value.Null)) {
      problems.add(
          Severity.ERROR,
          path,
          value.line(),
          Value.describe(value) + " is not a map",
          "give keys with values, or {} for none");
    }
    return new Fields(path, value.line(), Map.of(), problems, isResource);
  }

  /**
   * Returns the key under which this map has a field. For example, {@code holdTime} stays the same
   * in a custom resource, and becomes {@code hold-time} in the ConfigMap.
   */
  String key(String field) {
    return isResource
        ? field
        : field.replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
  }

  String path(String field) {
    return path.isEmpty() ? field : path + "." + field;
  }

  void problem(String field, String message, String fix) {
    problem(Severity.ERROR, field, message, fix);
  }

  void warning(String field, String message, String fix) {
    problem(Severity.WARNING, field, message, fix);
  }

  private void problem(Severity severity, String field, String message, String fix) {
    Value value = entries.get(field);
    problems.add(severity, path(field), value == null ? line : value.line(), message, fix);
  }

  void itemProblem(String field, int index, String message, String fix) {
    itemProblem(Severity.ERROR, field, index, message, fix);
  }

  void itemProblem(Severity severity, String field, int index, String message, String fix) {
    Value item = entries.get(field) instanceof Value.Sequence list ? list.items().get(index) : null;
    problems.add(
        severity, path(field) + "[" + index + "]", item == null ? line : item.line(), message, fix);
  }

  private @Nullable Value get(String field) {
    known.add(field);
    Value value = entries.get(field);
    return value instanceof Value.Null ? null : value;
  }

  boolean has(String field) {
    return get(field) != null;
  }

  /** Returns whether the key is present but has no value, as in a line with only {@code dhcp:}. */
  boolean isNull(String field) {
    return entries.get(field) instanceof Value.Null;
  }

  boolean isBlank(String field) {
    Value value = get(field);
    return value == null || (value instanceof Value.Scalar scalar && scalar.text().isBlank());
  }

  /**
   * Returns a string field, or empty if it is missing or has the wrong type. In the ConfigMap, an
   * unquoted number or boolean is accepted as the text that was written.
   */
  Optional<String> text(String field) {
    Value value = get(field);
    if (value == null || isText(value)) {
      return Optional.ofNullable((Value.Scalar) value).map(Value.Scalar::text);
    }
    problem(field, Value.asWritten(value) + " is not a string", textFix(value));
    return Optional.empty();
  }

  /**
   * Returns the field's text if it is an unsigned decimal number, with or without quotes, and
   * otherwise empty. No problem is reported.
   */
  Optional<String> numeral(String field) {
    return get(field) instanceof Value.Scalar scalar
            && scalar.text().matches("\\d{1,18}(\\.\\d{1,9})?")
        ? Optional.of(scalar.text())
        : Optional.empty();
  }

  /** Returns whether the field has a value that {@link #text} accepts as a string. */
  boolean isText(String field) {
    Value value = get(field);
    return value != null && isText(value);
  }

  private boolean isText(Value value) {
    return value instanceof Value.Scalar scalar
        && (!isResource || scalar.form() == Value.Form.STRING);
  }

  private static String textFix(Value value) {
    return value instanceof Value.Scalar ? "put it in quotes" : "give a single value";
  }

  /**
   * Returns the hint ", without quotes" for an error message if the value is a string that would be
   * correct without its quotes. Otherwise returns an empty string.
   *
   * @param right a regular expression that matches the correct values
   */
  private static String withoutQuotes(Value value, String right) {
    boolean isQuoted =
        value instanceof Value.Scalar scalar
            && scalar.form() == Value.Form.STRING
            && scalar.text().matches(right);
    return isQuoted ? ", without quotes" : "";
  }

  Optional<String> requiredText(String field, String fix) {
    Optional<String> text = text(field).filter(given -> !given.isBlank());
    if (isBlank(field)) {
      problem(field, "is missing", fix);
    }
    return text;
  }

  Optional<Boolean> flag(String field) {
    Value value = get(field);
    if (value instanceof Value.Scalar scalar && scalar.form() == Value.Form.BOOLEAN) {
      return Optional.of(scalar.isTrue());
    }
    if (value != null) {
      problem(
          field,
          Value.describe(value) + " is not a boolean",
          "write true or false" + withoutQuotes(value, "(?i)true|false"));
    }
    return Optional.empty();
  }

  /**
   * Returns an integer field, or empty if it is missing or wrong. A value below {@code min} or
   * above {@code max} is reported as an error.
   */
  Optional<Long> number(String field, long min, long max) {
    Value value = get(field);
    if (value == null) {
      return Optional.empty();
    }
    String fix = "give a whole number from " + min + " to " + max;
    if (value instanceof Value.Scalar scalar
        && scalar.form() == Value.Form.INTEGER
        && scalar.text().matches("-?\\d{1,40}")) {
      BigInteger number = new BigInteger(scalar.text());
      if (number.compareTo(BigInteger.valueOf(min)) >= 0
          && number.compareTo(BigInteger.valueOf(max)) <= 0) {
        return Optional.of(number.longValueExact());
      }
      problem(field, number + " is out of range", fix);
    } else {
      problem(
          field,
          Value.describe(value) + " is not a whole number",
          fix + withoutQuotes(value, "\\d+"));
    }
    return Optional.empty();
  }

  private List<Value> items(String field) {
    Value value = get(field);
    if (value instanceof Value.Sequence list) {
      return list.items();
    }
    if (value != null) {
      problem(field, Value.describe(value) + " is not a list", "give a list");
    }
    return List.of();
  }

  /**
   * Returns a list of strings. An item of another type is reported and replaced by an empty string,
   * so that later messages give the right index for the other items.
   */
  List<String> texts(String field) {
    List<String> texts = new ArrayList<>();
    for (Value item : items(field)) {
      if (isText(item)) {
        texts.add(((Value.Scalar) item).text());
      } else {
        itemProblem(field, texts.size(), Value.asWritten(item) + " is not a string", textFix(item));
        texts.add("");
      }
    }
    return texts;
  }

  List<String> requiredTexts(String field, String fix) {
    Value value = get(field);
    if (value == null || (value instanceof Value.Sequence list && list.items().isEmpty())) {
      problem(field, "is empty", fix);
    }
    return texts(field);
  }

  List<String> distinctTexts(String field) {
    List<String> texts = texts(field);
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < texts.size(); i++) {
      if (!seen.add(texts.get(i))) {
        itemProblem(
            field,
            i,
            "\"" + Value.shorten(texts.get(i)) + "\" appears twice",
            "remove one of them");
      }
    }
    return texts;
  }

  List<Fields> maps(String field) {
    List<Fields> maps = new ArrayList<>();
    for (Value item : items(field)) {
      maps.add(of(item, path(field) + "[" + maps.size() + "]", problems, isResource));
    }
    return maps;
  }

  Optional<Fields> map(String field) {
    Value value = get(field);
    return value == null
        ? Optional.empty()
        : Optional.of(of(value, path(field), problems, isResource));
  }

  Map<String, String> textMap(String field) {
    Map<String, String> texts = new LinkedHashMap<>();
    map(field)
        .ifPresent(
            map -> map.entries.keySet().forEach(key -> texts.put(key, map.text(key).orElse(""))));
    return texts;
  }

  /**
   * Reports the keys of a custom resource that no caller has asked for. They are errors in a file,
   * as with kubectl. A stored object only gets warnings, because a newer MetalLB's CRD has accepted
   * them.
   */
  void reportUnknown(boolean asWritten) {
    if (asWritten) {
      rejectUnknown();
      return;
    }
    entries.keySet().stream()
        .filter(key -> !known.contains(key))
        .forEach(
            key -> warning(key, UNKNOWN_FIELD, "remove it, or keep MetalLB if you rely on it"));
  }

  /**
   * Reports an error for each key of the map that no caller has asked for. Call this method after
   * reading all known fields.
   */
  void rejectUnknown() {
    for (Map.Entry<String, Value> entry : entries.entrySet()) {
      if (!known.contains(entry.getKey())) {
        problem(
            entry.getKey(),
            "unknown key \"" + Value.shorten(entry.getKey()) + "\"",
            Spelling.similar(entry.getKey(), known)
                .map("write "::concat)
                .orElse("known keys here: " + String.join(", ", new TreeSet<>(known))));
      }
    }
  }
}
