package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;

/**
 * Hashes a node's name together with an address or another string, to break ties between equally
 * good nodes. Every allocator computes the same hash, so the choice is reproducible. The order of
 * the nodes differs from address to address, so no node wins every tie.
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

  /**
   * Scrambles a value with the finalizer of SplitMix64, in which every bit of the input affects
   * every bit of the output.
   */
  private static long mix(long value) {
    long mixed = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
