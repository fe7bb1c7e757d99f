package io.herald.allocator.allocation;

/**
 * Controls whether a Service may have several addresses of one family. An allocator of version
 * 0.0.2 would replace all of them with a new one, so there must be none when it takes over.
 */
public enum MultiAddressGate {
  GIVEN,
  /** Services keep their additional addresses, but get no new ones. */
  KEPT,
  /** Services keep only the first address of each family. */
  TAKEN_BACK;

  /** The cluster role of speakers whose allocators support such Services. */
  public static final String ROLE = "several-addresses";

  /**
   * Returns the mode that is safe for a cluster. The newest speakers are the last to run the
   * allocator, so while few have the role, none of them is next.
   *
   * @param knowing the number of speakers that have the {@link #ROLE}
   */
  public static MultiAddressGate with(long speakers, long knowing) {
    if (knowing >= speakers) {
      return GIVEN;
    }
    return 2 * knowing > speakers ? KEPT : TAKEN_BACK;
  }
}
