package io.herald.datapath.kernel.script;

/**
 * The declaration of an eBPF hash map.
 *
 * @param evicts whether a new entry replaces the least recently used one when the map is full. Such
 *     a map takes all its memory at once
 */
public record BpfMapType(String name, int keyBytes, int valueBytes, int capacity, boolean evicts) {
  /**
   * Returns the name of the file that keeps the map. It includes the sizes, so that a speaker never
   * opens a map whose entries have another size than it expects.
   */
  public String fileName() {
    return name + "-" + keyBytes + "-" + valueBytes;
  }
}
