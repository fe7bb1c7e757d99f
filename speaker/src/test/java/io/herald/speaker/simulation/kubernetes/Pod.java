package io.herald.speaker.simulation.kubernetes;

import io.herald.model.net.IpAddress;
import org.jspecify.annotations.Nullable;

/** A pod, from its scheduling until it is removed from the API. */
public final class Pod {
  public final String name;
  public final ClusterNode node;
  public final Deployment app;

  /** Whether the pod has the Service's ports. A job's pod has only the same labels. */
  public final boolean hasPorts;

  /** The address that the pod has on its node now, if any. */
  public @Nullable IpAddress address;

  /** Whether the pod's process runs. The API learns of its end only later. */
  public boolean running;

  /** Counts the starts of the process. A restart ends the connections of the earlier process. */
  public int process;

  /** The condition Ready in the API. */
  public boolean ready;

  /** Whether the pod is not ready because a speaker has marked it. */
  public boolean marked;

  /** Whether the pod has been deleted in the API. */
  public boolean terminating;

  final int version;
  @Nullable IpAddress reportedAddress;

  /** Whether the kubelet considers the pod ready. */
  boolean passesProbe;

  /** Counts the kubelet's attempts to start the pod, so that older timers can be ignored. */
  int attempts;

  /** Whether the kubelet has begun to stop the pod for good. */
  boolean stopping;

  Pod(String name, ClusterNode node, Deployment app, int version, boolean hasPorts) {
    this.name = name;
    this.node = node;
    this.app = app;
    this.version = version;
    this.hasPorts = hasPorts;
  }

  /** Writes the condition Ready on behalf of somebody other than the pod's kubelet. */
  void setReady(boolean next, String what) {
    marked = false;
    if (ready != next) {
      ready = next;
      app.changed(this, what);
      node.kubelet.reconcileLater(this);
    }
  }

  @Override
  public String toString() {
    return name + " on " + node;
  }
}
