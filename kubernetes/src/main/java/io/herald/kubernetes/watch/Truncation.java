package io.herald.kubernetes.watch;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * Truncates strings that users may write at any length. No valid pool, address or sharing key
 * exceeds the limit. A hash is appended, so that different strings stay different.
 */
final class Truncation {

  /** This is longer than any name or any pair of addresses. */
  static final int MAX_LENGTH = 256;

  private static final int PREFIX_LENGTH = 200;
  private static final int MAX_SELECTOR_LENGTH = 1024;

  private Truncation() {}

  static String shorten(String text) {
    return shorten(text, MAX_LENGTH);
  }

  static String shorten(String text, int limit) {
    return text.length() <= limit ? text : text.substring(0, PREFIX_LENGTH) + "… " + hash(text);
  }

  /** Replaces very long labels with a placeholder, which is enough to compare them. */
  static Map<String, String> shorten(Map<String, String> labels) {
    String text = new TreeMap<>(labels).toString();
    return text.length() <= MAX_SELECTOR_LENGTH
        ? labels
        : Map.of(text.substring(1, PREFIX_LENGTH) + "…", hash(text));
  }

  private static String hash(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
