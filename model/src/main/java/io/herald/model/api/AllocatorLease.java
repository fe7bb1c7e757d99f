package io.herald.model.api;

/**
 * The Lease (coordination.k8s.io/v1) that lets only one allocator write to the API. A holder that
 * cannot renew it in time considers it lost, by its own clock, before another one can acquire it.
 * Thread-safe.
 */
public interface AllocatorLease extends AutoCloseable {

  /**
   * Contends for the Lease until it is acquired, which happens at most once: after a loss, open
   * another connection. The Lease is not necessarily lost while {@link #isHeld} returns false: a
   * holder whose late renewal succeeds knows that there was no other holder, and keeps it.
   *
   * @param listener called on a thread of the implementation, never concurrently
   */
  void contend(Listener listener);

  /** Whether the Lease is held now, by the monotonic clock. Check this before each write. */
  boolean isHeld();

  /**
   * Returns the number under which the Lease was acquired, even while a renewal is late. It is 0
   * before the Lease is acquired and after it is lost.
   */
  long term();

  /**
   * Whether the Lease can be read and no other process appears to renew it. This needs no write,
   * and it can be true for several processes at once, so it permits planning but not allocating.
   */
  boolean isUncontested();

  /**
   * Requests a {@link #term} above {@code floor}, from the next successful write on. The Lease's
   * number falls behind the plan's when the Lease was deleted or restored from a backup.
   */
  void raiseTermAbove(long floor);

  /** Stops and releases the Lease, so that the next allocator need not wait for its expiry. */
  @Override
  void close();

  interface Listener {

    /**
     * Called when the Lease is acquired.
     *
     * @param term grows with each change of the holder ({@code spec.leaseTransitions}), at least 1
     */
    void onAcquired(long term);

    /** Called when {@link #isUncontested} becomes true. */
    default void onUncontested() {}

    /** Called when the Lease is lost. The allocator must stop acting at once. */
    void onLost(String reason);
  }
}
