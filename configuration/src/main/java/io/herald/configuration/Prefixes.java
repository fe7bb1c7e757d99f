package io.herald.configuration;

import io.herald.model.net.IpRange;
import java.math.BigInteger;

/**
 * Finds the longest and the shortest prefix among the fewest CIDRs that make up an address range.
 * For example, 10.0.0.1-10.0.0.7 consists of a /32, a /31 and a /30.
 */
final class Prefixes {

  private Prefixes() {}

  /**
   * Returns the prefix length of the smallest CIDR block that is needed to cover the range exactly,
   * such as 32 for 10.0.0.1-10.0.0.7. That block is always at one end of the range.
   */
  static int longest(IpRange range) {
    BigInteger first = first(range);
    BigInteger afterLast = afterLast(range);
    int bits = range.size().bitLength() - 1;
    if (first.signum() != 0) {
      bits = Math.min(bits, first.getLowestSetBit());
    }
    return range.family().bits() - Math.min(bits, afterLast.getLowestSetBit());
  }

  /**
   * Returns the prefix length of the largest CIDR block within the range, such as 30 for
   * 10.0.0.1-10.0.0.7.
   */
  static int shortest(IpRange range) {
    BigInteger first = first(range);
    BigInteger afterLast = afterLast(range);
    int bits = range.size().bitLength() - 1;
    while (blockFrom(first, bits).add(BigInteger.ONE.shiftLeft(bits)).compareTo(afterLast) > 0) {
      bits--;
    }
    return range.family().bits() - bits;
  }

  /**
   * Rounds the address {@code first} up to the start of an aligned block of {@code 2^bits}
   * addresses.
   */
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
