package io.herald.model.net;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** An inclusive range of addresses of one family, from a CIDR or a {@code start-end} entry. */
public record IpRange(IpAddress first, IpAddress last) implements Comparable<IpRange> {

  public IpRange {
    if (first.family() != last.family()) {
      throw new IllegalArgumentException(
          "range " + first + "-" + last + " mixes IPv4 and IPv6; give one range per family");
    }
    if (first.compareTo(last) > 0) {
      throw new IllegalArgumentException(
          "range " + first + "-" + last + " ends before it starts; swap its ends");
    }
  }

  /**
   * Parses a CIDR such as {@code 192.168.10.0/24}, or a range such as {@code
   * 192.168.1.210-192.168.1.220}. The host bits of a CIDR are ignored, and spaces around the dash
   * are allowed.
   *
   * @throws IllegalArgumentException if {@code text} is invalid, with a message that says why
   */
  public static IpRange parse(String text) {
    int dash = text.indexOf('-');
    if (dash >= 0) {
      return new IpRange(
          IpAddress.parse(text.substring(0, dash).strip()),
          IpAddress.parse(text.substring(dash + 1).strip()));
    }
    if (text.indexOf('/') < 0) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is neither a CIDR (a.b.c.d/n) nor a range (start-end)");
    }
    return Cidr.parse(text.strip()).range();
  }

  public static IpRange of(IpAddress address) {
    return new IpRange(address, address);
  }

  public IpFamily family() {
    return first.family();
  }

  public boolean contains(IpAddress address) {
    return address.family() == family()
        && first.compareTo(address) <= 0
        && address.compareTo(last) <= 0;
  }

  public boolean overlaps(IpRange other) {
    return other.family() == family()
        && first.compareTo(other.last) <= 0
        && other.first.compareTo(last) <= 0;
  }

  /**
   * Returns the range of the addresses that are in both ranges.
   *
   * @throws IllegalArgumentException if the ranges do not overlap
   */
  public IpRange intersection(IpRange other) {
    return new IpRange(
        first.compareTo(other.first) < 0 ? other.first : first,
        last.compareTo(other.last) < 0 ? last : other.last);
  }

  public List<IpRange> without(IpRange hole) {
    if (!overlaps(hole)) {
      return List.of(this);
    }
    List<IpRange> parts = new ArrayList<>();
    if (first.compareTo(hole.first()) < 0) {
      parts.add(new IpRange(first, hole.first().previous()));
    }
    if (hole.last().compareTo(last) < 0) {
      parts.add(new IpRange(hole.last().next(), last));
    }
    return parts;
  }

  public BigInteger size() {
    return new BigInteger(1, last.toBytes())
        .subtract(new BigInteger(1, first.toBytes()))
        .add(BigInteger.ONE);
  }

  @Override
  public int compareTo(IpRange other) {
    int byFirst = first.compareTo(other.first);
    return byFirst != 0 ? byFirst : last.compareTo(other.last);
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}
