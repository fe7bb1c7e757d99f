package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The pods with one set of labels, and what their controller and the scheduler do with them. */
public final class Deployment {
  /** How an update replaces the pods. */
  public enum Strategy {
    /** Starts a new pod before it deletes an old one, which is the default for few replicas. */
    SURGE,
    /** Deletes an old pod, and starts a new one at the same time. */
    NO_SURGE,
    RECREATE
  }

  public final String name;
  public final List<Pod> pods = new ArrayList<>();
  final boolean hasProbe;
  final long preStop;

  /** The version whose pods need up to 150 s to become ready, if there is one. */
  int slowVersion = -1;

  private final Kubernetes cluster;
  private Strategy strategy = Strategy.SURGE;
  private int replicas;
  private int version;

  Deployment(Kubernetes cluster) {
    this.cluster = cluster;
    name = "app" + cluster.nextNumber();
    hasProbe = cluster.oneIn(2);
    preStop = cluster.oneIn(4) ? 0 : cluster.millis(0, 15_000);
    cluster.deployments.add(this);
    cluster.world.note(
        name, (hasProbe ? "has a" : "has no") + " probe, preStop " + preStop / MS + " ms");
  }

  /** Adds a replica that is ready at once. */
  public Pod addReadyPod(ClusterNode node) {
    Pod pod = new Pod("pod" + cluster.nextNumber(), node, this, version, true);
    pods.add(pod);
    replicas++;
    node.kubelet.adopt(pod);
    changed(pod, "is ready at " + pod.address);
    return pod;
  }

  public void scale(int next) {
    cluster.world.note(name, "is scaled to " + next);
    replicas = next;
    reconcile();
  }

  public void update(Strategy next) {
    cluster.world.note(name, "is updated with " + next);
    strategy = next;
    version++;
    reconcile();
  }

  void updateToSlowVersion(Strategy next) {
    slowVersion = version + 1;
    update(next);
  }

  /** Runs a pod that has these labels, but not the ports. */
  void runJob() {
    Pod job = schedule(false);
    cluster.world.after(cluster.millis(5000, 60_000), () -> cluster.api.whenUp(() -> delete(job)));
  }

  /** Returns the replicas that are not terminating. */
  public List<Pod> active() {
    return pods.stream().filter(pod -> pod.hasPorts && !pod.terminating).toList();
  }

  private void reconcile() {
    List<Pod> active = active();
    List<Pod> current = active.stream().filter(pod -> pod.version == version).toList();
    List<Pod> old = active.stream().filter(pod -> pod.version != version).toList();
    long spare =
        active.stream().filter(pod -> pod.ready).count()
            - (strategy == Strategy.SURGE ? replicas : replicas - 1);
    boolean mayCreate =
        switch (strategy) {
          case SURGE -> active.size() <= replicas;
          case NO_SURGE -> active.size() < replicas;
          case RECREATE -> pods.stream().noneMatch(pod -> pod.hasPorts && pod.version != version);
        };
    if (current.size() > replicas) {
      delete(leastReady(current));
    } else if (!old.isEmpty()
        && (strategy == Strategy.RECREATE || spare > 0 || !leastReady(old).ready)) {
      delete(leastReady(old));
    } else if (current.size() < replicas && mayCreate) {
      schedule(true);
      reconcile();
    }
  }

  private static Pod leastReady(List<Pod> pods) {
    return pods.stream().min(Comparator.comparing(pod -> pod.ready)).orElseThrow();
  }

  private Pod schedule(boolean hasPorts) {
    List<ClusterNode> usable =
        cluster.registeredNodes().stream()
            .filter(node -> !node.cordoned && !node.readyUnknown)
            .toList();
    ClusterNode node = cluster.any(usable.isEmpty() ? cluster.registeredNodes() : usable);
    Pod pod =
        new Pod((hasPorts ? "pod" : "job") + cluster.nextNumber(), node, this, version, hasPorts);
    pods.add(pod);
    node.kubelet.scheduled(pod);
    return pod;
  }

  /** Deletes a pod, which its kubelet then stops gracefully. */
  public void delete(Pod pod) {
    if (!pod.terminating) {
      pod.terminating = true;
      pod.node.kubelet.deleted(pod);
      changed(pod, "is terminating");
    }
  }

  void remove(Pod pod) {
    if (pods.remove(pod)) {
      changed(pod, "is gone");
    }
  }

  /** Lets the controllers react to a change of a pod in the API. */
  void changed(Pod pod, String what) {
    cluster.world.note(name, pod + " " + what);
    cluster.services.stream()
        .filter(service -> service.selected == this)
        .forEach(LoadBalancer::syncSlices);
    reconcile();
  }
}
