package io.herald.bgp;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses an AS number in the notations of RFC 5396: {@code 65546} or {@code 1.10}. */
final class AsNumber {

  private static final Pattern PLAIN = Pattern.compile("\\d{1,10}");
  private static final Pattern DOTTED = Pattern.compile("(\\d{1,5})\\.(\\d{1,5})");
  private static final long MAX_ASN = 0xffff_ffffL;
  private static final long MAX_HALF = 0xffff;

  private AsNumber() {}

  static OptionalLong parse(String text) {
    if (PLAIN.matcher(text).matches()) {
      return upTo(MAX_ASN, Long.parseLong(text));
    }
    Matcher dotted = DOTTED.matcher(text);
    if (!dotted.matches()) {
      return OptionalLong.empty();
    }
    OptionalLong high = upTo(MAX_HALF, Long.parseLong(dotted.group(1)));
    OptionalLong low = upTo(MAX_HALF, Long.parseLong(dotted.group(2)));
    return high.isPresent() && low.isPresent()
        ? OptionalLong.of((high.getAsLong() << 16) + low.getAsLong())
        : OptionalLong.empty();
  }

  private static OptionalLong upTo(long max, long number) {
    return number <= max ? OptionalLong.of(number) : OptionalLong.empty();
  }
}
