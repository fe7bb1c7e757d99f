package io.herald.placement.owners;

/**
 * The settings that influence which nodes announce an address.
 *
 * @param ignoreExcludeLabel whether the label {@code
 *     node.kubernetes.io/exclude-from-external-load-balancers} has no effect
 * @param honourExcludeStrictly whether an address stays unannounced if all its eligible nodes have
 *     that label. Otherwise they announce it as a last resort
 * @param followPods whether an address prefers the node that has all pods of its Services
 * @param moveOnCordon whether a cordoned node hands over the addresses that can move unnoticed
 * @param maxCandidates the most nodes that the plan lists for an address, counting the owner and
 *     the standbys
 * @param node the allocator's own node, which events name as their source
 */
public record PlacementSettings(
    boolean ignoreExcludeLabel,
    boolean honourExcludeStrictly,
    boolean followPods,
    boolean moveOnCordon,
    int maxCandidates,
    String node) {

  /**
   * The default number of nodes that the plan lists for an address, including the owner. It allows
   * for several standbys, so that the address survives the simultaneous failure of several nodes.
   */
  public static final int DEFAULT_MAX_CANDIDATES = 6;

  public PlacementSettings {
    if (maxCandidates < 1) {
      throw new IllegalArgumentException("maxCandidates is " + maxCandidates + "; give at least 1");
    }
  }

  /**
   * Creates settings in which addresses follow their pods and leave cordoned nodes, as they do by
   * default.
   */
  public PlacementSettings(
      boolean ignoreExcludeLabel, boolean honourExcludeStrictly, int maxCandidates, String node) {
    this(ignoreExcludeLabel, honourExcludeStrictly, true, true, maxCandidates, node);
  }
}
