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
 * Reads the fields of a map by name and reports their problems. An invalid field reads as absent,
 * so that one pass finds every problem.
 */
final class Fields {

  private final String path;
  private final int line;
  private final Map<String, Value> entries;
  private final Problems problems;
  private final boolean typed;
  private final Set<String> known = new HashSet<>();

  private Fields(
      String path, int line, Map<String, Value> entries, Problems problems, boolean typed) {
    this.path = path;
    this.line = line;
    this.entries = entries;
    this.problems = problems;
    this.typed = typed;
  }

  static Fields of(Value value, String path, Problems problems) {
    return of(value, path, problems, false);
  }

  /** Works like {@link #of} for an API object, where a string field accepts only a string. */
  static Fields ofResource(Value value, String path, Problems problems) {
    return of(value, path, problems, true);
  }

  private static Fields of(Value value, String path, Problems problems, boolean typed) {
    if (value instanceof Value.Mapping mapping) {
      return new Fields(path, value.line(), mapping.entries(), problems, typed);
    }
    if (!(value instanceof Value.Null)) {
      problems.add(
          Severity.ERROR,
          path,
          value.line(),
          Value.describe(value) + " is not a map",
          "give keys, or {} for none");
    }
    return new Fields(path, value.line(), Map.of(), problems, typed);
  }

  /** Returns the field's key here: the ConfigMap has {@code hold-time} for {@code holdTime}. */
  String key(String field) {
    return typed ? field : field.replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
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

  /** Whether the key is written without a value. */
  boolean isNull(String field) {
    return entries.get(field) instanceof Value.Null;
  }

  boolean isBlank(String field) {
    Value value = get(field);
    return value == null || (value instanceof Value.Scalar scalar && scalar.text().isBlank());
  }

  /** Reads a string. In a ConfigMap, numbers and booleans are accepted as they were written. */
  Optional<String> text(String field) {
    Value value = get(field);
    if (value == null || isText(value)) {
      return Optional.ofNullable((Value.Scalar) value).map(Value.Scalar::text);
    }
    problem(field, Value.asWritten(value) + " is not a string", textFix(value));
    return Optional.empty();
  }

  /** Returns the value as written if it is a number, quoted or not. */
  Optional<String> numeral(String field) {
    return get(field) instanceof Value.Scalar scalar
            && scalar.text().matches("\\d{1,18}(\\.\\d{1,9})?")
        ? Optional.of(scalar.text())
        : Optional.empty();
  }

  /** Whether {@link #text} accepts the field's value. */
  boolean isText(String field) {
    Value value = get(field);
    return value != null && isText(value);
  }

  private boolean isText(Value value) {
    return value instanceof Value.Scalar scalar && (!typed || scalar.form() == Value.Form.STRING);
  }

  private static String textFix(Value value) {
    return value instanceof Value.Scalar ? "put it in quotes" : "give a single value";
  }

  /** Adds a hint if the value is wrong only because it is quoted. */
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

  /** Reads an integer within inclusive bounds. */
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

  /** An item that is not a string reads as empty, so that the others keep their index. */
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
      maps.add(of(item, path(field) + "[" + maps.size() + "]", problems, typed));
    }
    return maps;
  }

  Optional<Fields> map(String field) {
    Value value = get(field);
    return value == null ? Optional.empty() : Optional.of(of(value, path(field), problems, typed));
  }

  Map<String, String> textMap(String field) {
    Map<String, String> texts = new LinkedHashMap<>();
    map(field)
        .ifPresent(
            map -> map.entries.keySet().forEach(key -> texts.put(key, map.text(key).orElse(""))));
    return texts;
  }

  /** Reports every field that has not been read, so it must be called last. */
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
