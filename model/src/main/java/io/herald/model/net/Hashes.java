package io.herald.model.net;

import java.util.SplittableRandom;

/**
 * Hash functions for addresses and names. They scatter consecutive values, such as a pool's
 * addresses or numbered names. Without that, large maps from {@link java.util.Map#copyOf} would be
 * slow, because they use linear probing.
 */
public final class Hashes {

  /** The multiplier of Fibonacci hashing, which is 2^32 divided by the golden ratio. */
  private static final int GOLDEN_RATIO = 0x9e3779b9;

  /**
   * The number of low address bits that {@link #block} ignores, so that 32 adjacent addresses have
   * the same hash. That hash divides the plan into parts for replication, and larger blocks would
   * make those parts uneven in size.
   */
  private static final int BLOCK_BITS = 5;

  /**
   * The random start value and multiplier of the hash function {@link #seeded}. It is odd, so that
   * multiplying by it loses no bits.
   */
  private static final long SEED = new SplittableRandom().nextLong() | 1;

  private Hashes() {}

  /**
   * Returns a hash that is the same for each aligned block of 32 addresses. Adjacent addresses tend
   * to be allocated together, so replicated data that is divided by this hash changes in only a few
   * of its parts.
   */
  public static int block(IpAddress address) {
    return spread(31 * Long.hashCode(address.high()) + Long.hashCode(address.low() >>> BLOCK_BITS));
  }

  /**
   * Mixes the bits of a hash code, so that consecutive inputs give distant results. Different
   * inputs never give the same result.
   */
  public static int spread(int hash) {
    return Integer.reverseBytes(hash * GOLDEN_RATIO) * GOLDEN_RATIO;
  }

  /**
   * Returns the 64-bit FNV-1a hash of a name. Collisions among the names of one cluster are so
   * unlikely that the hash can stand for the name.
   */
  public static long name(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }

  /**
   * Returns a hash of two names that differs from process to process. A tenant who could choose
   * names with equal hashes would make each copy of a large map take quadratic time.
   */
  public static int seeded(String first, String second) {
    return (int) mix(mix(SEED, first), second);
  }

  private static long mix(long start, String text) {
    long hash = start + text.length();
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * SEED;
      hash ^= hash >>> Integer.SIZE;
    }
    return hash;
  }
}
