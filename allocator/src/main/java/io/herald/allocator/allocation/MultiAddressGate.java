package io.herald.allocator.allocation;

/**
 * Controls whether a Service may have several addresses of one IP family. An allocator of release
 * 0.0.2 would replace all of them with one new address, so no Service may have several when such an
 * allocator takes over.
 */
public enum MultiAddressGate {
  ALLOW,
  /** Services keep the additional addresses that they have, but get no new ones. */
  KEEP_EXISTING,
  /** Services keep only the first address of each family. */
  REMOVE;

  /**
   * The Akka cluster role of the speakers whose allocator supports several addresses of one IP
   * family per Service.
   */
  public static final String ROLE = "several-addresses";

  /**
   * Returns the mode that is safe while some speakers run a release that supports only one address
   * per IP family. During a rollback, those speakers are the newest cluster members, and so the
   * last in line to run the allocator. Services therefore keep their additional addresses as long
   * as a majority of the speakers supports them.
   *
   * @param speakers the number of all speakers
   * @param supporting the number of speakers that have the {@link #ROLE}
   */
  public static MultiAddressGate forCluster(long speakers, long supporting) {
    if (supporting >= speakers) {
      return ALLOW;
    }
    return 2 * supporting > speakers ? KEEP_EXISTING : REMOVE;
  }
}
