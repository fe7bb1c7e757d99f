package io.herald.configuration;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A tree of plain values from YAML or JSON, with their line numbers. */
public sealed interface Value {

  /** Returns the line number, counted from 1, or 0 if it is unknown. */
  int line();

  /** The type that a scalar has in YAML or JSON. */
  enum Form {
    STRING,
    INTEGER,
    BOOLEAN,
    /** A scalar that is not a string, an integer or a boolean, such as 1.5. */
    OTHER
  }

  /** A string, number or boolean, with the text that the user wrote for it. */
  record Scalar(String text, Form form, int line) implements Value {

    boolean isTrue() {
      return Set.of("true", "yes", "on", "y").contains(text.toLowerCase(Locale.ROOT));
    }
  }

  /** A null, such as the value of a YAML key with nothing after its colon. */
  record Null(int line) implements Value {}

  record Sequence(List<Value> items, int line) implements Value {
    public Sequence {
      items = List.copyOf(items);
    }
  }

  /** A map whose entries are in the order in which they were written. */
  record Mapping(Map<String, Value> entries, int line) implements Value {}

  /**
   * Describes the value for an error message: a scalar's text in quotes, or "a list", "a map" or
   * "nothing".
   */
  static String describe(Value value) {
    if (value instanceof Scalar scalar) {
      return "\"" + shorten(scalar.text()) + "\"";
    }
    return value instanceof Sequence ? "a list" : value instanceof Mapping ? "a map" : "nothing";
  }

  /**
   * Describes the value for an error message like {@link #describe}, but shows numbers and booleans
   * without quotes.
   */
  static String asWritten(Value value) {
    return value instanceof Scalar scalar && scalar.form() != Form.STRING
        ? shorten(scalar.text())
        : describe(value);
  }

  /**
   * Returns a clause for an error message that points out the first non-ASCII character in {@code
   * text}, or an empty string if there is none. Word processors and web pages often turn a hyphen
   * into a dash that looks the same.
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
    // Cut the text after 60 code points, not chars, because half a surrogate pair would print as a
    // question mark.
    return text.codePointCount(0, text.length()) > 60
        ? text.substring(0, text.offsetByCodePoints(0, 60)) + "…"
        : text;
  }
}
