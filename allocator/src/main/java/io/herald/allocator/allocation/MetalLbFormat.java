package io.herald.allocator.allocation;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats values in messages as MetalLB does. */
final class MetalLbFormat {

  private MetalLbFormat() {}

  /**
   * The length to which quoted values are truncated, which is that of the longest valid Kubernetes
   * name. An annotation's value can have up to 256 KiB.
   */
  private static final int MAX_LENGTH = 253;

  /** Formats a value as {@code "value"}. */
  static String quoted(Object value) {
    String text = value.toString();
    return "\""
        + (text.codePointCount(0, text.length()) <= MAX_LENGTH
            ? text
            : text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH)) + "…")
        + "\"";
  }

  /** Formats values as {@code ["a" "b"]}. */
  static String quoted(Collection<?> values) {
    return values.stream().map(MetalLbFormat::quoted).collect(Collectors.joining(" ", "[", "]"));
  }

  /** Formats values as {@code [a b]}. */
  static String plain(Collection<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(" ", "[", "]"));
  }
}
