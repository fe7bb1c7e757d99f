package io.herald.model.api;

import io.herald.model.snapshot.ClusterSnapshot;

/** Receives updates from the watch of the Kubernetes API. Calls never overlap. */
public interface ClusterListener {

  /**
   * Called once all watched kinds of objects have been listed, and then once for each burst of
   * changes.
   */
  void onSnapshot(ClusterSnapshot snapshot);

  /**
   * Called when the API server becomes reachable or unreachable. The last snapshot stays valid
   * while the server is unreachable.
   */
  void onReachable(boolean reachable);

  /**
   * Returns the store in which the watch keeps the last valid version of each configuration object,
   * so that the next allocator can use that version if the object is invalid by then.
   */
  default ConfigurationMemory memory() {
    return ConfigurationMemory.NONE;
  }
}
