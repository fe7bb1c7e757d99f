package io.herald.model.redaction;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Redacts a text line by line. It replaces the value after each {@link SecretName}, such as {@code
 * password}. If that value spans several lines, it drops the further lines.
 */
final class SecretLines {

  /**
   * Matches a value that only names a Kubernetes object, such as the {@code {"name": "bgp"}} after
   * {@code passwordSecret}. Such a value is not redacted.
   */
  private static final Pattern REFERENCE =
      Pattern.compile("[{][\"\\\\]*+name[\"\\\\]*+ ?[:=] ?[\"\\\\]*+[\\w./-]++[\"\\\\]*+}");

  /**
   * Matches a quotation mark, including the backslashes that escape it if the text is nested in
   * another string, as with JSON within JSON.
   */
  private static final Pattern QUOTE = Pattern.compile("\\\\*+([\"'])");

  /** Describes where a secret value ends that continues beyond its first line. */
  private sealed interface Continuation {}

  /**
   * A secret that continues up to and including the line that contains the delimiter. This is a
   * quoted string or a PEM private key.
   */
  private record Until(String delimiter) implements Continuation {}

  /**
   * A secret YAML value, which continues on all lines that are indented more deeply than its key.
   * If it may be a list, it also includes list items at the key's own indentation.
   */
  private record Indented(int keyIndentation, boolean mayBeList) implements Continuation {
    boolean includes(String line) {
      int depth = (int) line.chars().takeWhile(c -> c == ' ' || c == '\t').count();
      return depth == line.length()
          || depth > keyIndentation
          || (mayBeList && depth == keyIndentation && line.startsWith("- ", depth));
    }
  }

  private final StringBuilder out = new StringBuilder();
  private @Nullable Continuation continuation;

  private SecretLines() {}

  static String redact(String text) {
    SecretLines result = new SecretLines();
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      if (!result.continuesValue(lines[i])) {
        result.redactLine(lines[i]);
        result.out.append(i + 1 < lines.length ? "\n" : "");
      }
    }
    return result.out.toString();
  }

  private boolean continuesValue(String line) {
    if (continuation instanceof Until until) {
      continuation = line.contains(until.delimiter()) ? null : until;
      return true;
    } else if (continuation instanceof Indented value && value.includes(line)) {
      return true;
    }
    continuation = null;
    return false;
  }

  private void redactLine(String line) {
    int done = 0;
    Optional<SecretName> next =
        SecretName.mayOccurIn(line) ? SecretName.find(line, 0) : Optional.empty();
    while (next.isPresent()) {
      SecretName name = next.get();
      OptionalInt value = name.valueStart();
      out.append(line, done, value.orElse(name.end()));
      done = value.isPresent() ? redactValue(name, value.getAsInt()) : name.end();
      next = SecretName.find(line, done);
    }
    out.append(line, done, line.length());
  }

  /**
   * Appends the replacement for the secret that begins at index {@code value} of the line, and
   * returns the index after the secret.
   */
  private int redactValue(SecretName name, int value) {
    String line = name.line();
    Matcher reference = REFERENCE.matcher(line).region(value, line.length());
    Matcher quote = QUOTE.matcher(line).region(value, line.length());
    if (reference.lookingAt()) {
      out.append(reference.group());
      return reference.end();
    } else if (quote.lookingAt()) {
      OptionalInt end = endOfQuotation(line, quote.end(), quote.group());
      if (end.isPresent()) {
        out.append(quote.group()).append(SecretText.REDACTED).append(quote.group());
        return end.getAsInt();
      }
      continuation = new Until(quote.group(1));
    } else if (name.beginsPrivateKey()) {
      continuation = line.indexOf("-----END", value) < 0 ? new Until("-----END") : null;
    } else {
      name.keyIndentation()
          .ifPresent(depth -> continuation = new Indented(depth, value == line.length()));
    }
    out.append(SecretText.REDACTED);
    return line.length();
  }

  /**
   * Returns the index after the quotation mark that closes a quoted value, if the value ends on
   * this line.
   */
  private static OptionalInt endOfQuotation(String line, int from, String quotes) {
    String behind = quotes.length() > 1 ? " \t,;}])&\\\"" : " \t,;}])&";
    for (int i = line.indexOf(quotes, from); i >= 0; i = line.indexOf(quotes, i + 1)) {
      int end = i + quotes.length();
      boolean escaped = line.charAt(i - 1) == '\\' && i > from;
      if (!escaped && (end == line.length() || behind.indexOf(line.charAt(end)) >= 0)) {
        return OptionalInt.of(end);
      }
    }
    return OptionalInt.empty();
  }
}
