package io.herald.bgp;

import io.herald.model.routing.NodeRouting;

/** The BGP router (FRR) on this node, which the speaker configures with peers and routes. */
public interface Router extends AutoCloseable {

  /**
   * Sets the peers and routes that FRR should have, and returns without waiting for FRR. They are
   * applied again if FRR restarts.
   */
  void apply(NodeRouting routing);

  /**
   * Withdraws the node's routes, and then removes Herald's configuration from FRR. Call it only if
   * no replacement speaker will start on this node. It blocks for at most {@link
   * FrrSettings#answerTimeout}, and later calls of {@link #apply} have no effect.
   */
  void leave();

  /**
   * Disconnects from FRR without changing its configuration, so that the routes stay advertised
   * while the speaker is replaced.
   */
  @Override
  void close();
}
