package io.herald.allocator.placement;

/**
 * The inputs of placement other than the cluster state.
 *
 * @param ignoreExcludeLabel whether the label that excludes nodes from load balancers has no effect
 * @param honourExcludeStrictly whether an address stays unannounced if all its nodes are excluded
 * @param node the node that events name as their source
 */
public record PlacementSettings(
    boolean ignoreExcludeLabel, boolean honourExcludeStrictly, int maxCandidates, String node) {

  /** The owner and enough standbys for several nodes that die at once. */
  public static final int DEFAULT_MAX_CANDIDATES = 6;

  public PlacementSettings {
    if (maxCandidates < 1) {
      throw new IllegalArgumentException("maxCandidates is " + maxCandidates + "; give at least 1");
    }
  }
}
