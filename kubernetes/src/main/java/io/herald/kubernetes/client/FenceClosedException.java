package io.herald.kubernetes.client;

/** Signals that a write was not sent because the Lease has expired or is about to. */
public final class FenceClosedException extends Exception {

  private static final long serialVersionUID = 1L;

  FenceClosedException() {
    super("the Lease is no longer held, or about to end");
  }
}
