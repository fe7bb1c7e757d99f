package io.herald.model.redaction;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Replaces the value after each {@link SecretName}, and drops the lines that continue it. */
final class SecretLines {

  /** Matches a reference to an object, which is not secret. */
  private static final Pattern REFERENCE =
      Pattern.compile("[{][\"\\\\]*+name[\"\\\\]*+ ?[:=] ?[\"\\\\]*+[\\w./-]++[\"\\\\]*+}");

  /** Matches a quote, with the backslashes that it has inside another string. */
  private static final Pattern QUOTE = Pattern.compile("\\\\*+([\"'])");

  /** A value that goes on after its first line. */
  private sealed interface Continuation {}

  /** A quoted string or a private key, which ends with a line that has the delimiter. */
  private record Until(String delimiter) implements Continuation {}

  /** A YAML value, which has the lines that are indented more deeply than its key. */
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

  /** Writes the replacement for the value, and returns the position after the value. */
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

  /** Returns the position after the closing quotes, if they are on this line. */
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
