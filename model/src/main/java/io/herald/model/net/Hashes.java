package io.herald.model.net;

/**
 * Hash codes for the keys of large maps. {@link java.util.Map#copyOf} uses linear probing, which is
 * slow for consecutive hashes such as those of a pool's addresses or of numbered names.
 */
public final class Hashes {

  /** This is 2^32 divided by the golden ratio, as in Fibonacci hashing. */
  private static final int GOLDEN_RATIO = 0x9e3779b9;

  /** A block has 32 addresses. Larger blocks would make the plan's parts uneven in size. */
  private static final int BLOCK_BITS = 5;

  private Hashes() {}

  /** Returns the same hash for adjacent addresses, which tend to be allocated together. */
  public static int block(IpAddress address) {
    return spread(31 * Long.hashCode(address.high()) + Long.hashCode(address.low() >>> BLOCK_BITS));
  }

  /** Scatters hashes without introducing collisions. */
  public static int spread(int hash) {
    return Integer.reverseBytes(hash * GOLDEN_RATIO) * GOLDEN_RATIO;
  }

  /** The FNV-1a hash of a name. With 64 bits, collisions within a cluster are negligible. */
  public static long name(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }
}
