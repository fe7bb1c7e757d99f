package io.herald.allocator.allocation;

/**
 * What happens to a Service that wants several addresses of one family. An allocator of version
 * 0.0.2 would take all of them away and give the Service a new one, so it must not find any when it
 * takes over.
 */
public enum MultiAddressGate {
  GIVEN,
  /** It keeps what it has. */
  KEPT,
  /** It keeps the first of each family. */
  TAKEN_BACK;

  /** The role of speakers whose allocators know such Services. */
  public static final String ROLE = "several-addresses";

  /**
   * What is safe in a cluster. The newest speakers are the last to run the allocator, so while few
   * have the role none of them is next.
   *
   * @param knowing how many of the speakers have the {@link #ROLE}
   */
  public static MultiAddressGate with(long speakers, long knowing) {
    if (knowing >= speakers) {
      return GIVEN;
    }
    return 2 * knowing > speakers ? KEPT : TAKEN_BACK;
  }
}
