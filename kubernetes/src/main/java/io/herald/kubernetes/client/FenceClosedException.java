package io.herald.kubernetes.client;

/**
 * Signals that a write was not sent, because this process does not hold the allocator's Lease or
 * the Lease is about to expire.
 */
public final class FenceClosedException extends Exception {

  private static final long serialVersionUID = 1L;

  FenceClosedException() {
    super("the Lease is no longer held, or about to end");
  }
}
