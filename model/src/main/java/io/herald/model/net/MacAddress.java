package io.herald.model.net;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A 48-bit Ethernet hardware address.
 *
 * @param value the address in the low 48 bits, with its first octet as the most significant
 */
public record MacAddress(long value) implements Comparable<MacAddress> {

  public static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

  /** The address {@code 00:00:00:00:00:00}, which means "unknown" in ARP. */
  public static final MacAddress ZERO = new MacAddress(0);

  private static final HexFormat TEXT = HexFormat.ofDelimiter(":");

  private static final Pattern SIX_OCTETS = Pattern.compile("[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){5}");

  public MacAddress {
    if (value >>> 48 != 0) {
      throw new IllegalArgumentException("not a 48-bit value: " + value);
    }
  }

  /** Parses six colon-separated octets. */
  public static MacAddress parse(String text) {
    if (!SIX_OCTETS.matcher(text).matches()) {
      throw new IllegalArgumentException("invalid hardware address \"" + text + "\"");
    }
    return of(TEXT.parseHex(text), 0);
  }

  public static MacAddress of(byte[] bytes, int offset) {
    if (bytes.length - offset < 6) {
      throw new IllegalArgumentException("a hardware address has six octets");
    }
    long value = 0;
    for (int i = 0; i < 6; i++) {
      value = value << 8 | bytes[offset + i] & 0xff;
    }
    return new MacAddress(value);
  }

  /** Returns the six octets in transmission order. */
  public byte[] toBytes() {
    byte[] bytes = new byte[6];
    for (int i = 0; i < 6; i++) {
      bytes[i] = (byte) (value >>> (40 - 8 * i));
    }
    return bytes;
  }

  public boolean isMulticast() {
    return (value >>> 40 & 1) == 1;
  }

  @Override
  public int compareTo(MacAddress other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return TEXT.formatHex(toBytes());
  }
}
