package io.herald.allocator;

/**
 * The state of the {@link AllocatorActor}, which decides how much an allocation pass does. Each
 * pass derives the state again, because the Lease can expire without any message to the actor.
 */
enum AllocatorState {
  /** The actor lacks the Services, a configuration or the previous plan, and decides nothing. */
  STARTING,

  /**
   * The API server does not answer, or the watch is behind another allocator's plan. The actor
   * leaves its last decisions as they are, because its snapshot may be stale, and another speaker
   * may be planning.
   */
  CUT_OFF,

  /**
   * The actor does not hold the Lease, or has not read the Services since it acquired the Lease. It
   * only chooses nodes for the addresses that Services already have.
   */
  PLANNING,

  /** The actor holds the Lease. It also assigns addresses, and writes the Services' statuses. */
  ALLOCATING
}
