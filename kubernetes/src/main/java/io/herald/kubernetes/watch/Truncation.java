package io.herald.kubernetes.watch;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * Truncates strings that users can make arbitrarily long, such as annotation values, to bound the
 * memory of a cached Service. No valid pool name, address or key in {@code allow-shared-ip} exceeds
 * the limit. A hash is appended, so that different strings stay different.
 */
final class Truncation {

  /**
   * The length above which a string is truncated by default. It is longer than any Kubernetes name,
   * and than an IPv4 and an IPv6 address together.
   */
  static final int MAX_LENGTH = 256;

  private static final int PREFIX_LENGTH = 200;
  private static final int MAX_SELECTOR_LENGTH = 400;
  private static final int MAX_SELECTOR_LABELS = 8;

  private Truncation() {}

  static String shorten(String text) {
    return shorten(text, MAX_LENGTH);
  }

  static String shorten(String text, int limit) {
    return text.length() <= limit ? text : text.substring(0, PREFIX_LENGTH) + "… " + hash(text);
  }

  /**
   * Returns a Service's selector unchanged, or a single entry with a hash of it if it is long or
   * has many labels. The hash suffices, because selectors are only compared for equality.
   */
  static Map<String, String> shorten(Map<String, String> labels) {
    String text = new TreeMap<>(labels).toString();
    return text.length() <= MAX_SELECTOR_LENGTH && labels.size() <= MAX_SELECTOR_LABELS
        ? labels
        : Map.of(text.substring(1, Math.min(text.length() - 1, PREFIX_LENGTH)) + "…", hash(text));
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
