package io.herald.health;

import io.herald.health.liveness.NodeStates;

/** An observation of another node's health, on its way to the {@link HealthMonitor}. */
@FunctionalInterface
public interface NodeEvidence {

  /** Records the observation. It runs on the monitor's thread, and uses only immutable values. */
  void addTo(NodeStates nodes);
}
