package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;

/**
 * Hashes a node with an address or another node. It breaks ties in the same way everywhere, but in
 * a different order for each address.
 */
final class StableHash {

  private StableHash() {}

  static long of(String node, IpAddress address) {
    return mix(mix(fnv(node) ^ address.high()) ^ address.low());
  }

  static long of(String node, String other) {
    return mix(mix(fnv(node)) ^ fnv(other));
  }

  private static long fnv(String text) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }

  /** The finalizer of SplitMix64: every bit of the input affects every bit of the output. */
  private static long mix(long value) {
    long mixed = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
