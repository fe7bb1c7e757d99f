package io.herald.placement.owners;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;

/**
 * Hashes a node's name together with an address or another string, to break ties between equally
 * good nodes. Every allocator computes the same hash, so the choice is reproducible. The order of
 * the nodes differs from address to address, so no node wins every tie.
 */
final class StableHash {

  private StableHash() {}

  static long of(String node, IpAddress address) {
    return mix(mix(Hashes.name(node) ^ address.high()) ^ address.low());
  }

  static long of(String node, String other) {
    return mix(mix(Hashes.name(node)) ^ Hashes.name(other));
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
