package io.herald.health.forwarding;

import io.herald.model.plan.Plan;

/**
 * Observes how this node treats the Services' real clients. It is used only while the node is
 * suspected of forwarding nothing, and needs no node rules. One thread makes all calls.
 */
public interface ClientWatch {
  /** A watch that never sees a client. */
  ClientWatch NONE =
      new ClientWatch() {
        @Override
        public Sample sample(Plan plan) {
          return Sample.NO_CLIENTS;
        }

        @Override
        public void stop() {}
      };

  /** What has happened to the clients. If several constants apply, the last one counts. */
  enum Sample {
    NO_CLIENTS,
    /** A client has sent a packet to a port that this node should serve. */
    UNANSWERED,
    /** The node has sent an answer from a Service's address, or passed a datagram on to a pod. */
    SERVED,
    /** The node has accepted a new TCP connection to a Service. */
    ACCEPTED
  }

  /**
   * Returns what has happened at the plan's pools since the last call. The first call only starts
   * the observation.
   */
  Sample sample(Plan plan);

  /** Ends the observation. Does nothing if none is running. */
  void stop();
}
