package io.herald.model.api;

import io.herald.model.snapshot.ClusterSnapshot;

/** Receives updates from the watch of the Kubernetes API. Calls never overlap. */
public interface ClusterListener {

  /** Called once every kind has been listed, and then once for each burst of changes. */
  void onSnapshot(ClusterSnapshot snapshot);

  /** Called when the API server's reachability changes. The last snapshot stays valid. */
  void onReachable(boolean reachable);

  /** Returns where the watch keeps the last valid version of each configuration object. */
  default ConfigurationMemory memory() {
    return ConfigurationMemory.NONE;
  }
}
