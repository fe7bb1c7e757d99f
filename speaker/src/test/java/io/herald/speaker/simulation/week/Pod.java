package io.herald.speaker.simulation.week;

/** A pod, from its scheduling until it is removed from the API. */
final class Pod {
  final String name;
  final Host host;
  final int version;

  /** Whether the pod has the Service's ports. A job's pod has only the same labels. */
  final boolean hasPorts;

  /** The pod's IP address, which is empty until the kubelet reports one. */
  String ip = "";

  /** Whether the pod's process runs. Kubernetes learns of its end only later. */
  boolean running;

  boolean ready;
  boolean terminating;

  /** Counts the starts of the process, so that the timers of an earlier one can be ignored. */
  int starts;

  /** An entry of an EndpointSlice. */
  record Endpoint(Pod pod, String ip, boolean serving, boolean terminating) {
    boolean ready() {
      return serving && !terminating;
    }
  }

  Pod(String name, Host host, int version, boolean hasPorts) {
    this.name = name;
    this.host = host;
    this.version = version;
    this.hasPorts = hasPorts;
  }

  Endpoint endpoint() {
    return new Endpoint(this, ip, ready, terminating);
  }

  @Override
  public String toString() {
    return name + " on " + host;
  }
}
