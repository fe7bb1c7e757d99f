package io.herald.lab.bench.peers;

import io.herald.lab.node.Node;

/** A program on every node that keeps an address on one of them. Not thread-safe. */
interface Contender {
  /** The contender's name in the table. */
  String name();

  String address();

  /**
   * Restarts with the address on {@code owner}. The caller waits until it is announced there.
   *
   * @param standby the node that is to take over
   */
  void begin(Node owner, Node standby);

  /**
   * Sends SIGKILL to all of the contender's processes on a node.
   *
   * @return the time of the kill, as {@link System#nanoTime()}
   */
  long kill(Node node);

  /** Restarts the killed processes on a node. */
  void restart(Node node);
}
