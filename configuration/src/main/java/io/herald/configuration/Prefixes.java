package io.herald.configuration;

import io.herald.model.net.IpRange;
import java.math.BigInteger;

/** Finds the extreme prefix lengths in the minimal list of CIDRs that covers a range. */
final class Prefixes {

  private Prefixes() {}

  /** Returns the length of the longest prefix, which lies at one end of the range. */
  static int longest(IpRange range) {
    BigInteger first = first(range);
    BigInteger afterLast = afterLast(range);
    int bits = range.size().bitLength() - 1;
    if (first.signum() != 0) {
      bits = Math.min(bits, first.getLowestSetBit());
    }
    return range.family().bits() - Math.min(bits, afterLast.getLowestSetBit());
  }

  /** Returns the length of the shortest prefix: the largest aligned block within the range. */
  static int shortest(IpRange range) {
    BigInteger first = first(range);
    BigInteger afterLast = afterLast(range);
    int bits = range.size().bitLength() - 1;
    while (blockFrom(first, bits).add(BigInteger.ONE.shiftLeft(bits)).compareTo(afterLast) > 0) {
      bits--;
    }
    return range.family().bits() - bits;
  }

  /** Returns the start of the first aligned block of {@code 2^bits} addresses. */
  private static BigInteger blockFrom(BigInteger first, int bits) {
    BigInteger below = BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE);
    return first.add(below).shiftRight(bits).shiftLeft(bits);
  }

  private static BigInteger first(IpRange range) {
    return new BigInteger(1, range.first().toBytes());
  }

  private static BigInteger afterLast(IpRange range) {
    return new BigInteger(1, range.last().toBytes()).add(BigInteger.ONE);
  }
}
