package io.herald.model.redaction;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Redacts passwords, keys and tokens in any text: YAML, JSON, FRR configuration, a command line, a
 * log, or one of these nested in another. A keyword such as "password" starts a secret, which ends
 * at its closing quote, the end of the line, or the end of a multi-line YAML value. When in doubt,
 * this class redacts too much rather than too little.
 *
 * <p>The text is untrusted, so the running time has to be linear. The patterns are therefore
 * anchored at the start of a word, and do not backtrack.
 */
public final class SecretText {

  public static final String REDACTED = "(left out)";

  private static final Pattern URL = Pattern.compile("://[^\\s\"'<>]++");
  private static final Pattern WEB_TOKEN =
      Pattern.compile("eyJ(?<![\\w-]eyJ)[\\w-]{10,}+\\.[\\w.-]++");

  /**
   * Matches a run of at least 16 base64 characters, which is then decoded and searched for secrets.
   * Shorter runs are treated as ordinary words.
   */
  private static final Pattern BASE64 = Pattern.compile("(?<![\\w+/-])([\\w+/-]{16,}+)=*+");

  private static final int MAX_NESTING = 2;

  private SecretText() {}

  public static String redact(String text) {
    return redact(text, 0);
  }

  private static String redact(String text, int depth) {
    String redacted = URL.matcher(text).replaceAll(SecretText::withoutUser);
    redacted = WEB_TOKEN.matcher(redacted).replaceAll(REDACTED);
    if (depth < MAX_NESTING) {
      redacted =
          BASE64
              .matcher(redacted)
              .replaceAll(run -> encodesSecret(run.group(1), depth) ? REDACTED : "$0");
    }
    return SecretLines.redact(redacted);
  }

  /** Returns whether a field with this name holds a secret. */
  public static boolean isSecret(String name) {
    return SecretName.isSecret(name);
  }

  /** Redacts the user info in {@code https://user:password@host}, except in Akka addresses. */
  private static String withoutUser(MatchResult url) {
    String found = url.group();
    int at = found.lastIndexOf('@');
    boolean isAkkaAddress = found.replace("://herald@", "").indexOf('@') < 0;
    return Matcher.quoteReplacement(isAkkaAddress ? found : "://" + REDACTED + found.substring(at));
  }

  private static boolean encodesSecret(String found, int depth) {
    String decodedText;
    try {
      String standardBase64 = found.replace('-', '+').replace('_', '/');
      decodedText = new String(Base64.getDecoder().decode(standardBase64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return false;
    }
    boolean readable =
        decodedText
            .chars()
            .allMatch(c -> (c >= ' ' && c != 0xfffd) || c == '\n' || c == '\t' || c == '\r');
    return readable && !redact(decodedText, depth + 1).equals(decodedText);
  }
}
