package io.herald.model.api;

import java.util.Set;

/**
 * The Kubernetes Lease (coordination.k8s.io/v1) that lets only one allocator at a time write to the
 * API. A holder that cannot renew the Lease in time considers it lost, by its own clock, before
 * another allocator can acquire it. Thread-safe.
 */
public interface AllocatorLease extends AutoCloseable {

  /**
   * Starts trying to acquire the Lease, and keeps renewing it once it is acquired. An instance
   * acquires the Lease at most once, so after a loss the caller must open a new {@link
   * KubernetesApi} connection.
   *
   * <p>The Lease is not necessarily lost while {@link #isHeld} returns false. If a late renewal
   * succeeds, there was no other holder in between, so this process keeps the Lease.
   *
   * @param stopped the nodes whose speakers seem to have stopped. If one of them holds the Lease,
   *     the Lease {@linkplain #isUncontested is uncontested} from the first read until it changes.
   *     It is not acquired any sooner
   * @param listener called on a thread of the implementation, never concurrently
   */
  void contend(Set<String> stopped, Listener listener);

  /** Starts trying to acquire the Lease, without knowing of any speaker that has stopped. */
  default void contend(Listener listener) {
    contend(Set.of(), listener);
  }

  /**
   * Returns whether this process holds the Lease and has renewed it recently enough, according to
   * the monotonic clock. Check this before each write to the API.
   */
  boolean isHeld();

  /**
   * Returns this process's term: the number that identifies its period of holding the Lease, and
   * that grows with each new holder. The result is 0 before the Lease is acquired and after it is
   * lost, but not while a renewal is merely late.
   */
  long term();

  /**
   * Returns whether the Lease can be read and no other process appears to renew it. Finding this
   * out needs no write to the API, but it can be true for several processes at once. It therefore
   * permits an allocator to choose the owners of addresses, but not to give addresses to Services.
   */
  boolean isUncontested();

  /**
   * Raises the {@link #term} above {@code floor} with the next successful write of the Lease. Plan
   * versions are ordered by term, and a Lease that was deleted or restored from a backup can have a
   * lower term than the current plan. Speakers would then ignore the holder's plans.
   */
  void raiseTermAbove(long floor);

  /**
   * Stops acquiring or renewing the Lease and releases it, so that the next allocator need not wait
   * for it to expire.
   */
  @Override
  void close();

  /**
   * Stops renewing the Lease without releasing it, so that other processes must wait until it
   * expires. Use this instead of {@link #close} if the server may still apply one of this process's
   * writes.
   */
  void abandon();

  interface Listener {

    /**
     * Called when the Lease is acquired.
     *
     * @param term the number of this period of holding the Lease ({@code spec.leaseTransitions}).
     *     It is at least 1, and grows with each change of the holder
     */
    void onAcquired(long term);

    /**
     * Called when {@link #isUncontested} becomes true, that is, when no other process appears to
     * renew the Lease.
     */
    default void onUncontested() {}

    /** Called when the Lease is lost. The allocator must stop acting at once. */
    void onLost(String reason);
  }
}
