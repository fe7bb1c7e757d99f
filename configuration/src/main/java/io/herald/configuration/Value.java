package io.herald.configuration;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A tree of plain values from YAML or JSON, with their line numbers. */
public sealed interface Value {

  /** Returns the line number, counted from 1, or 0 if it is unknown. */
  int line();

  /** The type of a scalar. */
  enum Form {
    STRING,
    INTEGER,
    BOOLEAN,
    /** Any other type, such as a fraction. */
    OTHER
  }

  /** A single value as it was written. */
  record Scalar(String text, Form form, int line) implements Value {

    boolean isTrue() {
      return Set.of("true", "yes", "on", "y").contains(text.toLowerCase(Locale.ROOT));
    }
  }

  /** No value, such as an empty one in YAML. */
  record Null(int line) implements Value {}

  /** A list. */
  record Sequence(List<Value> items, int line) implements Value {
    public Sequence {
      items = List.copyOf(items);
    }
  }

  /** A map in the order of the text. */
  record Mapping(Map<String, Value> entries, int line) implements Value {}

  /** Describes the value for an error message. */
  static String describe(Value value) {
    if (value instanceof Scalar scalar) {
      return "\"" + shorten(scalar.text()) + "\"";
    }
    return value instanceof Sequence ? "a list" : value instanceof Mapping ? "a map" : "nothing";
  }

  /** Works like {@link #describe}, but quotes only strings. */
  static String asWritten(Value value) {
    return value instanceof Scalar scalar && scalar.form() != Form.STRING
        ? shorten(scalar.text())
        : describe(value);
  }

  /**
   * Returns a hint about the first non-ASCII character of {@code text}, if there is one. Word
   * processors and web pages often turn a hyphen into a dash.
   */
  static String nonAsciiHint(String text) {
    return text.codePoints()
        .filter(letter -> letter > 0x7E)
        .mapToObj(
            letter ->
                "; there is a character U+%04X in it: %s"
                    .formatted(
                        letter,
                        Character.getType(letter) == Character.DASH_PUNCTUATION || letter == 0x2212
                            ? "write a plain - for it"
                            : "remove it, or type it again"))
        .findFirst()
        .orElse("");
  }

  static String shorten(String text) {
    // Count code points, because half a surrogate pair would print as a question mark.
    return text.codePointCount(0, text.length()) > 60
        ? text.substring(0, text.offsetByCodePoints(0, 60)) + "…"
        : text;
  }
}
