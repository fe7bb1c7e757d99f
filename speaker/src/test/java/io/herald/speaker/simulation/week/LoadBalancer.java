package io.herald.speaker.simulation.week;

import io.herald.model.net.IpAddress;
import io.herald.speaker.simulation.week.Pod.Endpoint;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A Service of the type LoadBalancer, with its EndpointSlices. */
final class LoadBalancer {
  /** The kinds of traffic between a client and a pod. */
  enum Traffic {
    TCP,
    UDP,
    /** The entry in a kube-proxy that sends a client with session affinity to the same pod. */
    SESSION
  }

  /**
   * What one kube-proxy does with new connections to the Service.
   *
   * @param ready whether the pods are ready, and not merely serving while they terminate
   */
  record Rules(IpAddress address, Set<Traffic> traffic, List<Pod> pods, boolean ready) {}

  final String name;
  final int port;
  final boolean local;
  final Set<Traffic> traffic;
  IpAddress address;
  Deployment selected;
  Optional<Host> preferredNode = Optional.empty();
  private List<Endpoint> withPorts = List.of();
  private List<Endpoint> withoutPorts = List.of();
  private final Cluster cluster;
  private boolean syncDue;

  LoadBalancer(Cluster cluster, IpAddress address, boolean local, Deployment selected) {
    this.cluster = cluster;
    this.address = address;
    this.local = local;
    this.selected = selected;
    port = cluster.nextNumber();
    name = "svc" + port;
    traffic = EnumSet.of(cluster.oneIn(4) ? Traffic.UDP : Traffic.TCP);
    if (cluster.oneIn(5)) {
      traffic.add(Traffic.SESSION);
    }
    cluster.services.add(this);
    publish();
    syncSlices();
  }

  /** Writes the Service object. */
  void publish() {
    cluster.note(
        name,
        (local ? "Local " : "Cluster ")
            + traffic
            + " at "
            + address
            + " selects "
            + selected.name
            + preferredNode.map(host -> ", prefers " + host).orElse(""));
    cluster.hosts.forEach(host -> host.program(this));
    cluster.election.allocator().ifPresent(allocator -> allocator.serviceChanged(this));
  }

  /** Updates the slices after a delay, so that they may skip a pod's short-lived states. */
  void syncSlices() {
    if (!syncDue) {
      syncDue = true;
      cluster.after(cluster.millis(1, cluster.sliceLag), this::writeSlices);
    }
  }

  private void writeSlices() {
    syncDue = false;
    if (!endpoints(true).equals(withPorts)) {
      withPorts = endpoints(true);
      cluster.hosts.forEach(host -> host.program(this));
      cluster.election.allocator().ifPresent(allocator -> allocator.sliceChanged(this, true));
    }
    if (!endpoints(false).equals(withoutPorts)) {
      withoutPorts = endpoints(false);
      cluster.election.allocator().ifPresent(allocator -> allocator.sliceChanged(this, false));
    }
  }

  private List<Endpoint> endpoints(boolean hasPorts) {
    return selected.pods.stream()
        .filter(pod -> pod.hasPorts == hasPorts && !pod.ip.isEmpty())
        .map(Pod::endpoint)
        .toList();
  }

  List<Endpoint> slice(boolean hasPorts) {
    return hasPorts ? withPorts : withoutPorts;
  }

  /** Chooses the ready pods, or else those that still serve while they terminate. */
  Rules rulesOn(Host host) {
    List<Endpoint> serving =
        withPorts.stream()
            .filter(Endpoint::serving)
            .filter(endpoint -> !local || endpoint.pod().host == host)
            .toList();
    boolean ready = serving.stream().anyMatch(Endpoint::ready);
    List<Pod> pods =
        serving.stream().filter(endpoint -> endpoint.ready() == ready).map(Endpoint::pod).toList();
    return new Rules(address, EnumSet.copyOf(traffic), pods, ready);
  }

  /** Returns whether the node has a ready pod, apart from the marks of a brief silence. */
  boolean hasReadyPodOn(Host host) {
    for (Endpoint endpoint : withPorts) {
      if ((endpoint.serving() || endpoint.onlyMarked())
          && !endpoint.terminating()
          && endpoint.pod().host == host) {
        return true;
      }
    }
    return false;
  }
}
