package io.herald.bgp;

import io.herald.model.routing.NodeRouting;

/** The node's FRR, as Herald uses it. */
public interface Router extends AutoCloseable {

  /** Sets the desired routing without blocking. It stays in effect even if FRR restarts. */
  void apply(NodeRouting routing);

  /**
   * Removes Herald's configuration from FRR, routes first, when no speaker will replace this one.
   * Blocks for a few seconds at most. Later calls of {@link #apply} have no effect.
   */
  void leave();

  /** Leaves FRR unchanged, so that the routes outlive the speaker. */
  @Override
  void close();
}
