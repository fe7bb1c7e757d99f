package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.Cidr;
import io.herald.speaker.simulation.Machine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A machine as Kubernetes sees it: its Node, its kubelet and its kube-proxy's watch. */
public final class ClusterNode {
  /** How long the node controller waits for a kubelet before the Node is no longer Ready. */
  private static final long GRACE_PERIOD = 50_000 * MS;

  /** How long pods tolerate a Node that is not Ready. */
  private static final long EVICTION = 300_000 * MS;

  private static final long MONITOR_PERIOD = 5000 * MS;

  public final int index;
  public final String name;
  public final Machine machine;
  public final ProxyWatch proxy;

  /** Whether the kubelet does nothing, while the node's pods and its kube-proxy go on. */
  public boolean kubeletHangs;

  /** Whether the Node object exists. If not, the kubelet creates it when the machine boots. */
  public boolean registered = true;

  // The fields of the Node object.
  public boolean cordoned;
  public boolean readyUnknown;
  final Map<String, String> labels = new TreeMap<>();
  int reportedBoots;

  final Kubelet kubelet;
  long bootedAt = Long.MIN_VALUE / 2;
  private final Kubernetes cluster;
  private long lastSeen;
  private boolean leaseExpired;

  ClusterNode(Kubernetes cluster, Machine machine) {
    this.cluster = cluster;
    this.machine = machine;
    index = machine.index;
    name = machine.name;
    reportedBoots = machine.boots;
    proxy = new ProxyWatch(cluster, this);
    kubelet = new Kubelet(cluster, this);
    lastSeen = cluster.world.now;
    cluster.world.after(MONITOR_PERIOD, this::monitor);
  }

  /** Returns the range of the addresses of this node's pods. */
  public Cidr podRange() {
    return Cidr.parse("10.244." + index + ".0/24");
  }

  /** Returns whether a request of a process on this node would be answered now. */
  public boolean reachesApi() {
    return cluster.api.isReachedBy(this);
  }

  void lostPower() {
    proxy.lostPower();
    kubelet.lostPower();
  }

  void booted() {
    kubeletHangs = false;
    bootedAt = cluster.world.now;
    proxy.booted();
    kubelet.booted();
  }

  public boolean hasLabel(String label) {
    return labels.containsKey(label);
  }

  /** Adds or removes a label without a value. */
  public void label(String label, boolean present) {
    cluster.world.note(name, (present ? "gets" : "loses") + " the label " + label);
    labels.compute(label, (key, before) -> present ? "" : null);
    publish();
  }

  public void cordon(boolean on) {
    cluster.world.note(name, on ? "is cordoned" : "is uncordoned");
    cordoned = on;
    publish();
  }

  /** Writes the Node object. */
  void publish() {
    if (registered) {
      cluster.api.written(() -> Manifests.node(this), false);
    }
  }

  /** Does the work of the node controller, which waits again after an outage of the API server. */
  private void monitor() {
    cluster.world.after(MONITOR_PERIOD, this::monitor);
    long silence = cluster.world.now - lastSeen;
    if (!cluster.api.isUp()) {
      lastSeen = cluster.world.now;
    } else if (reachesApi() && !kubeletHangs && !leaseExpired) {
      reportStatus();
    } else if ((silence > GRACE_PERIOD || leaseExpired) && !readyUnknown) {
      cluster.world.note(name, "is not Ready");
      readyUnknown = true;
      publish();
      pods().forEach(pod -> pod.setReady(false, "is not ready, because its Node is not"));
    } else if (silence > GRACE_PERIOD + EVICTION) {
      evictPods();
    }
  }

  void setLeaseExpired(boolean expired) {
    leaseExpired = expired;
  }

  /** Records a request of the kubelet. */
  void reportStatus() {
    lastSeen = cluster.world.now;
    if (!registered || readyUnknown || reportedBoots != machine.boots) {
      registered = true;
      cluster.world.note(name, "is Ready");
      readyUnknown = false;
      reportedBoots = machine.boots;
      publish();
    }
  }

  void evictPods() {
    pods().forEach(pod -> pod.app.delete(pod));
  }

  List<Pod> pods() {
    return cluster.pods().filter(pod -> pod.node == this).toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
