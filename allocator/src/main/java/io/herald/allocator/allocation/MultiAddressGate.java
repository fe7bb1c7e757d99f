package io.herald.allocator.allocation;

/**
 * Controls whether a Service may have several addresses of one family. An allocator of version
 * 0.0.2 would replace all of them with a new one, so there must be none when it takes over.
 */
public enum MultiAddressGate {
  ALLOW,
  /** Services keep their additional addresses, but get no new ones. */
  KEEP_EXISTING,
  /** Services keep only the first address of each family. */
  REMOVE;

  /** The cluster role of speakers whose allocators support such Services. */
  public static final String ROLE = "several-addresses";

  /**
   * Returns the mode that is safe for a cluster. The newest speakers are the last to run the
   * allocator, so while few have the role, none of them is next.
   *
   * @param supporting the number of speakers that have the {@link #ROLE}
   */
  public static MultiAddressGate with(long speakers, long supporting) {
    if (supporting >= speakers) {
      return ALLOW;
    }
    return 2 * supporting > speakers ? KEEP_EXISTING : REMOVE;
  }
}
