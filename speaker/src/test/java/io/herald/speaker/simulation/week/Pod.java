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

  /** Whether a speaker has marked the pod as not ready, because its node is briefly silent. */
  boolean marked;

  /** Counts the starts of the process, so that the timers of an earlier one can be ignored. */
  int starts;

  /**
   * An entry of an EndpointSlice.
   *
   * @param onlyMarked whether the pod would be serving without a speaker's mark
   */
  record Endpoint(Pod pod, String ip, boolean serving, boolean terminating, boolean onlyMarked) {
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
    // Kubernetes takes all pods of a Node that is not Ready out of their Services.
    boolean serving = ready && !host.readyUnknown;
    return new Endpoint(this, ip, serving && !marked, terminating, serving && marked);
  }

  @Override
  public String toString() {
    return name + " on " + host;
  }
}
