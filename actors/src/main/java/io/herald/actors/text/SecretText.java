package io.herald.actors.text;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Redacts passwords, keys and tokens in any text: YAML, JSON, FRR configuration, a command line, a
 * log, or one of these nested in another. A keyword such as "password" starts a secret, which ends
 * at its closing quote, the end of the line, or the end of a multi-line YAML value. When in doubt,
 * it redacts too much rather than too little.
 *
 * <p>The text is untrusted, so the running time is linear: patterns are anchored at the start of a
 * word and do not backtrack.
 */
public final class SecretText {

  /** The replacement for a secret. */
  public static final String REDACTED = "(left out)";

  /** Matches the keywords in the names of secret values. */
  private static final Pattern KEYWORD =
      Pattern.compile(
          "(?i)pass(?:wor[dt]|wd|phrase|code|(?![a-z]))|(?<![a-z])(?:pwd|psk|md5)(?![a-z0-9])"
              + "|secret|token|credential|authori[sz]ation|(?<![a-z])bearer(?![a-z])|key-string"
              + "|(?:api|access|private|shared|mesh|auth|authentication|encryption|digest)[-_.]?key"
              + "|-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----");

  /** Every keyword contains one of these. Most log lines have none, and skip the regex. */
  private static final List<String> KEYWORD_STEMS =
      List.of(
          "pass", "pwd", "psk", "md5", "secret", "token", "credential", "authori", "bearer", "key");

  /** These keywords also occur in prose, so what follows must look like a secret. */
  private static final Pattern IN_PROSE =
      Pattern.compile("(?i)secret|token|credential|authori|pass(?![a-z])");

  /** Matches what looks like a secret: {@code 5 $1$x}, or a mix of letters and digits. */
  private static final Pattern VALUE =
      Pattern.compile("\\d{1,2} \\S|(?=[^\\s\\d]*+\\d)(?=[^\\sA-Za-z]*+[A-Za-z])[\\w.+/=$-]{12}");

  /** These phrases follow the word "password" in Herald's own messages, and are kept. */
  private static final List<String> OWN_PHRASES =
      List.of("is not 1 to 80 printable ASCII characters", "cannot be used with passwordSecret");

  /** Matches a reference to an object, which is not secret. */
  private static final Pattern REFERENCE =
      Pattern.compile("[{][\"\\\\]*+name[\"\\\\]*+ ?[:=] ?[\"\\\\]*+[\\w./-]++[\"\\\\]*+}");

  private static final Pattern URL = Pattern.compile("://[^\\s\"'<>]++");
  private static final Pattern WEB_TOKEN =
      Pattern.compile("eyJ(?<![\\w-]eyJ)[\\w-]{10,}+\\.[\\w.-]++");

  /** Shorter runs of base64 characters are treated as ordinary words. */
  private static final int MIN_BASE64_LENGTH = 16;

  private static final int MAX_NESTING = 2;

  private final String text;
  private final StringBuilder out = new StringBuilder();

  /** Lines indented deeper than this continue a redacted value. It is negative outside one. */
  private int valueIndent = -1;

  /** Whether list items at the same indentation also continue that value. */
  private boolean valueIsList;

  /** The text that ends the current multi-line value, or empty outside one. */
  private String closingDelimiter = "";

  private SecretText(String text) {
    this.text = text;
  }

  public static String redact(String text) {
    return redact(text, 0);
  }

  private static String redact(String text, int depth) {
    String redacted = URL.matcher(text).replaceAll(SecretText::withoutUser);
    redacted = WEB_TOKEN.matcher(redacted).replaceAll(REDACTED);
    return new SecretText(depth < MAX_NESTING ? withoutBase64(redacted, depth) : redacted)
        .redactLines();
  }

  /** Returns whether a field with this name holds a secret. */
  public static boolean isSecret(String name) {
    return KEYWORD.matcher(name).find() && !isReference(name);
  }

  private static boolean isReference(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith("name");
  }

  /** Redacts the user info in {@code https://user:password@host}, except in Akka addresses. */
  private static String withoutUser(MatchResult url) {
    String found = url.group();
    int at = found.lastIndexOf('@');
    boolean isAkkaAddress = found.replace("://herald@", "").indexOf('@') < 0;
    return Matcher.quoteReplacement(isAkkaAddress ? found : "://" + REDACTED + found.substring(at));
  }

  private static String withoutBase64(String text, int depth) {
    StringBuilder redacted = new StringBuilder(text.length());
    int begin = 0;
    for (int i = 0; i <= text.length(); i++) {
      if (i < text.length() && isBase64(text.charAt(i))) {
        continue;
      }
      boolean wasRedacted = false;
      if (i - begin >= MIN_BASE64_LENGTH) {
        String found = redactBase64(text.substring(begin, i), depth);
        wasRedacted = found.equals(REDACTED);
        redacted.append(found);
      } else {
        redacted.append(text, begin, i);
      }
      while (wasRedacted && i < text.length() && text.charAt(i) == '=') {
        i++;
      }
      if (i < text.length()) {
        redacted.append(text.charAt(i));
      }
      begin = i + 1;
    }
    return redacted.toString();
  }

  private static boolean isBase64(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || "+/-_".indexOf(c) >= 0;
  }

  private static String redactBase64(String found, int depth) {
    String decodedText;
    try {
      String standardBase64 = found.replace('-', '+').replace('_', '/');
      decodedText = new String(Base64.getDecoder().decode(standardBase64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return found;
    }
    boolean readable =
        decodedText
            .chars()
            .allMatch(c -> (c >= ' ' && c != 0xfffd) || c == '\n' || c == '\t' || c == '\r');
    return readable && !redact(decodedText, depth + 1).equals(decodedText) ? REDACTED : found;
  }

  private String redactLines() {
    String lower = text.toLowerCase(Locale.ROOT);
    int[] next = new int[KEYWORD_STEMS.size()];
    int begin = 0;
    while (begin < text.length()) {
      int end = text.indexOf('\n', begin);
      String line = text.substring(begin, end < 0 ? text.length() : end);
      if (!continuesValue(line)) {
        // Lower-casing rarely changes the length. If it does, every line is scanned.
        if (lower.length() != text.length() || hasStem(lower, next, begin, begin + line.length())) {
          redactLine(line);
        } else {
          out.append(line);
        }
        if (end >= 0) {
          out.append('\n');
        }
      }
      begin = end < 0 ? text.length() : end + 1;
    }
    return out.toString();
  }

  /**
   * Returns whether one of {@link #KEYWORD_STEMS} occurs between these positions.
   *
   * @param next caches the next position of each
   */
  private static boolean hasStem(String lower, int[] next, int begin, int end) {
    boolean found = false;
    for (int i = 0; i < next.length; i++) {
      if (next[i] < begin || next[i] == 0) {
        int at = lower.indexOf(KEYWORD_STEMS.get(i), begin);
        next[i] = at < 0 ? Integer.MAX_VALUE : at;
      }
      found |= next[i] < end;
    }
    return found;
  }

  /** Returns whether the line continues a redacted value from an earlier line. */
  private boolean continuesValue(String line) {
    if (!closingDelimiter.isEmpty()) {
      closingDelimiter = line.contains(closingDelimiter) ? "" : closingDelimiter;
      return true;
    }
    int depth = indentation(line);
    boolean item = valueIsList && depth == valueIndent && line.startsWith("- ", depth);
    if (valueIndent >= 0 && (depth == line.length() || depth > valueIndent || item)) {
      return true;
    }
    valueIndent = -1;
    return false;
  }

  private static int indentation(String line) {
    int i = 0;
    while (i < line.length() && (line.charAt(i) == ' ' || line.charAt(i) == '\t')) {
      i++;
    }
    return i;
  }

  private void redactLine(String line) {
    Matcher words = KEYWORD.matcher(line);
    int copiedUpTo = 0;
    while (copiedUpTo <= line.length() && words.find(copiedUpTo)) {
      int start = words.start();
      while (start > copiedUpTo && isNameCharacter(line.charAt(start - 1))) {
        start--;
      }
      int end = words.end();
      while (end < line.length() && isNameCharacter(line.charAt(end))) {
        end++;
      }
      int value = valueStart(line, start, end);
      out.append(line, copiedUpTo, value < 0 ? end : value);
      copiedUpTo = value < 0 ? end : redactValue(line, start, value);
    }
    out.append(line, Math.min(copiedUpTo, line.length()), line.length());
  }

  private static boolean isNameCharacter(char c) {
    return Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '.';
  }

  /** Returns where the value of the name at these positions begins, or -1 if it has none. */
  private static int valueStart(String line, int start, int end) {
    String name = line.substring(start, end);
    if (name.startsWith("-----BEGIN")) {
      return end;
    }
    int i = end;
    while (i < line.length() && "\"'\\ \t".indexOf(line.charAt(i)) >= 0) {
      i++;
    }
    int separator = separatorLength(line, i);
    if (separator > 0) {
      return isReference(name) ? -1 : skipBlanks(line, i + separator);
    }
    boolean spaceFollows = end < line.length() && Character.isWhitespace(line.charAt(end));
    int next = skipBlanks(line, end);
    if (!spaceFollows
        || next == line.length()
        || OWN_PHRASES.stream().anyMatch(words -> line.startsWith(words, next))) {
      return -1;
    }
    boolean flag = name.startsWith("-");
    return flag
            || !IN_PROSE.matcher(name).find()
            || VALUE.matcher(line).region(next, line.length()).lookingAt()
        ? next
        : -1;
  }

  /** Returns the length of the name-value separator, which may be URL- or JSON-encoded, or 0. */
  private static int separatorLength(String line, int at) {
    for (String separator : List.of("=>", ":=", ":", "=", "%3d", "%3a", "u003d", "u003a")) {
      if (line.regionMatches(true, at, separator, 0, separator.length())) {
        return separator.length();
      }
    }
    return 0;
  }

  private static int skipBlanks(String line, int from) {
    int i = from;
    while (i < line.length() && Character.isWhitespace(line.charAt(i))) {
      i++;
    }
    return i;
  }

  /** Writes the replacement for the value, and returns the position after the value. */
  private int redactValue(String line, int name, int value) {
    Matcher reference = REFERENCE.matcher(line).region(value, line.length());
    if (reference.lookingAt()) {
      out.append(reference.group());
      return reference.end();
    }
    int quote = value;
    while (quote < line.length() && line.charAt(quote) == '\\') {
      quote++;
    }
    if (quote < line.length() && (line.charAt(quote) == '"' || line.charAt(quote) == '\'')) {
      String opening = line.substring(value, quote + 1);
      int closing = closingQuoteIndex(line, quote + 1, opening);
      if (closing >= 0) {
        out.append(opening).append(REDACTED).append(opening);
        return closing + opening.length();
      }
      closingDelimiter = line.substring(quote, quote + 1);
    } else if (line.startsWith("-----BEGIN", name)) {
      closingDelimiter = line.indexOf("-----END", value) < 0 ? "-----END" : "";
    } else if (line.substring(0, name).chars().allMatch(c -> " \t-?\"'".indexOf(c) >= 0)) {
      valueIndent =
          (int) line.substring(0, name).chars().filter(c -> " \t-".indexOf(c) >= 0).count();
      valueIsList = value == line.length();
    }
    out.append(REDACTED);
    return line.length() + 1;
  }

  /** Returns the position of the closing quotes, or -1 if they are not on this line. */
  private static int closingQuoteIndex(String line, int from, String quotes) {
    String behind = quotes.length() > 1 ? " \t,;}])&\\\"" : " \t,;}])&";
    for (int i = line.indexOf(quotes, from); i >= 0; i = line.indexOf(quotes, i + 1)) {
      int end = i + quotes.length();
      boolean escaped = line.charAt(i - 1) == '\\' && i > from;
      if (!escaped && (end == line.length() || behind.indexOf(line.charAt(end)) >= 0)) {
        return i;
      }
    }
    return -1;
  }
}
