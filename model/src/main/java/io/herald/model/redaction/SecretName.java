package io.herald.model.redaction;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The position of a word that may be the name of a secret, such as {@code bgp-password}, in a line
 * of text.
 */
record SecretName(String line, int start, int end) {

  /**
   * Matches the keywords, such as "password" or "token", which suggest that a name is followed by a
   * secret value.
   */
  private static final Pattern KEYWORD =
      Pattern.compile(
          "(?i)pass(?:wor[dt]|wd|phrase|code|(?![a-z]))|(?<![a-z])(?:pwd|psk|md5)(?![a-z0-9])"
              + "|secret|token|credential|authori[sz]ation|(?<![a-z])bearer(?![a-z])|key-string"
              + "|(?:api|access|private|shared|mesh|auth|authentication|encryption|digest)[-_.]?key"
              + "|-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----");

  /**
   * Substrings of which every match of {@link #KEYWORD} contains one. Most log lines contain none,
   * so checking for these first avoids running the slower regular expression.
   */
  private static final List<String> KEYWORD_STEMS =
      List.of(
          "pass", "pwd", "psk", "md5", "secret", "token", "credential", "authori", "bearer", "key");

  /**
   * Matches the keywords that are also common in ordinary sentences, such as "secret" and "token".
   * If only a space follows such a word, the next word is redacted only if it looks like a secret.
   */
  private static final Pattern IN_PROSE =
      Pattern.compile("(?i)secret|token|credential|authori|pass(?![a-z])");

  /**
   * Matches the start of text that looks like a secret: a password with its encryption type, as in
   * a router's {@code 5 $1$x}, or at least 12 characters that mix letters and digits.
   */
  private static final Pattern VALUE =
      Pattern.compile("\\d{1,2} \\S|(?=[^\\s\\d]*+\\d)(?=[^\\sA-Za-z]*+[A-Za-z])[\\w.+/=$-]{12}");

  /**
   * Words that show that a line is a sentence about a secret, as in "the password is not valid".
   * Text that begins with them is not redacted.
   */
  private static final List<String> PREDICATES = List.of("is not ", "cannot be ");

  /**
   * Matches the separator between a secret's name and its value, such as a colon or an equals sign.
   * The separator may be URL-encoded or JSON-encoded.
   */
  private static final Pattern SEPARATOR =
      Pattern.compile("(?i)[\"'\\\\ \\t]*+(?:=>|:=|[:=]|%3[da]|u003[da])");

  static boolean isSecret(String name) {
    return KEYWORD.matcher(name).find() && !isReference(name);
  }

  static boolean mayOccurIn(String line) {
    return KEYWORD_STEMS.stream().anyMatch(line.toLowerCase(Locale.ROOT)::contains);
  }

  /**
   * Returns the first word at or after index {@code from} that contains a keyword such as
   * "password" or "token".
   */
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

  /**
   * Returns the indentation of this name if it is the first word of its line, as a YAML key is, and
   * otherwise empty.
   */
  OptionalInt keyIndentation() {
    String before = line.substring(0, start);
    return before.chars().allMatch(c -> " \t-?\"'".indexOf(c) >= 0)
        ? OptionalInt.of((int) before.chars().filter(c -> " \t-".indexOf(c) >= 0).count())
        : OptionalInt.empty();
  }

  /**
   * Returns the index in the line at which the secret value after this name begins, or empty if no
   * secret follows.
   */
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

  /**
   * Returns whether the word at index {@code next} is the secret argument of a flag or an FRR
   * command, as in {@code --token abc}, rather than the next word of a sentence.
   */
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
