package io.herald.health.probe;

/** A {@link TcpProbe} in progress, for callers that must not block. */
public interface PendingProbe extends AutoCloseable {

  /** The result so far. */
  TcpProbe.Result result();

  /** Abandons the probe. */
  @Override
  default void close() {}
}
