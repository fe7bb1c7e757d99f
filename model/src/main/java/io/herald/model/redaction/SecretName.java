package io.herald.model.redaction;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word in a line that may be the name of a secret, such as {@code bgp-password}. */
record SecretName(String line, int start, int end) {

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

  /** No secret begins with these words, which continue a sentence about a password. */
  private static final List<String> PREDICATES = List.of("is not ", "cannot be ");

  /** Matches what stands between a name and its value, which may be URL- or JSON-encoded. */
  private static final Pattern SEPARATOR =
      Pattern.compile("(?i)[\"'\\\\ \\t]*+(?:=>|:=|[:=]|%3[da]|u003[da])");

  static boolean isSecret(String name) {
    return KEYWORD.matcher(name).find() && !isReference(name);
  }

  static boolean mayOccurIn(String line) {
    return KEYWORD_STEMS.stream().anyMatch(line.toLowerCase(Locale.ROOT)::contains);
  }

  /** Returns the next word with a keyword in it. */
  static Optional<SecretName> find(String line, int from) {
    Matcher keyword = KEYWORD.matcher(line);
    if (!keyword.find(from)) {
      return Optional.empty();
    }
    int start = keyword.start();
    while (start > from && isNameCharacter(line.charAt(start - 1))) {
      start--;
    }
    int end = keyword.end();
    while (end < line.length() && isNameCharacter(line.charAt(end))) {
      end++;
    }
    return Optional.of(new SecretName(line, start, end));
  }

  boolean beginsPrivateKey() {
    return line.startsWith("-----BEGIN", start);
  }

  /** Returns the indentation if the name is the first word of its line, as a YAML key is. */
  OptionalInt keyIndentation() {
    String before = line.substring(0, start);
    return before.chars().allMatch(c -> " \t-?\"'".indexOf(c) >= 0)
        ? OptionalInt.of((int) before.chars().filter(c -> " \t-".indexOf(c) >= 0).count())
        : OptionalInt.empty();
  }

  /** Returns where the secret begins, if one follows. */
  OptionalInt valueStart() {
    Matcher separator = SEPARATOR.matcher(line).region(end, line.length());
    if (beginsPrivateKey()) {
      return OptionalInt.of(end);
    } else if (separator.lookingAt()) {
      return isReference(line.substring(start, end))
          ? OptionalInt.empty()
          : OptionalInt.of(skipBlanks(line, separator.end()));
    }
    int next = skipBlanks(line, end);
    return next > end && next < line.length() && isArgument(next)
        ? OptionalInt.of(next)
        : OptionalInt.empty();
  }

  /** Tells the argument of a flag or an FRR command from the next word of a sentence. */
  private boolean isArgument(int next) {
    String name = line.substring(start, end);
    return PREDICATES.stream().noneMatch(words -> line.startsWith(words, next))
        && (name.startsWith("-")
            || !IN_PROSE.matcher(name).find()
            || VALUE.matcher(line).region(next, line.length()).lookingAt());
  }

  private static boolean isReference(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith("name");
  }

  private static boolean isNameCharacter(char c) {
    return Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '.';
  }

  private static int skipBlanks(String line, int from) {
    int i = from;
    while (i < line.length() && Character.isWhitespace(line.charAt(i))) {
      i++;
    }
    return i;
  }
}
