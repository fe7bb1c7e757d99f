package io.herald.health.probe;

/** A {@link TcpProbe} in progress, for callers that must not block. */
public interface PendingProbe extends AutoCloseable {

  /**
   * Returns the result of the probe without blocking, or {@code NONE} if no reply has arrived yet.
   */
  TcpProbe.Result result();

  @Override
  default void close() {}
}
