package io.herald.model.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A BGP community: two 16-bit numbers (RFC 1997), or three 32-bit numbers (RFC 8092). */
public record BgpCommunity(List<Long> parts) {

  private static final Pattern TEXT =
      Pattern.compile("\\d{1,5}:\\d{1,5}|large:\\d{1,10}:\\d{1,10}:\\d{1,10}");

  public BgpCommunity {
    parts = List.copyOf(parts);
    if (!areValid(parts)) {
      throw new IllegalArgumentException(parts + " is not a BGP community");
    }
  }

  private static boolean areValid(List<Long> parts) {
    long max = parts.size() == 2 ? 0xffffL : 0xffffffffL;
    return (parts.size() == 2 || parts.size() == 3)
        && parts.stream().allMatch(part -> part >= 0 && part <= max);
  }

  /** Parses {@code 65000:100} or {@code large:65000:1:2}, and returns empty for other text. */
  public static Optional<BgpCommunity> tryParse(String text) {
    if (!TEXT.matcher(text).matches()) {
      return Optional.empty();
    }
    List<Long> parts = Stream.of(text.replace("large:", "").split(":")).map(Long::valueOf).toList();
    return areValid(parts) ? Optional.of(new BgpCommunity(parts)) : Optional.empty();
  }

  public boolean isLarge() {
    return parts.size() == 3;
  }

  @Override
  public String toString() {
    return (isLarge() ? "large:" : "")
        + parts.stream().map(String::valueOf).collect(Collectors.joining(":"));
  }
}
