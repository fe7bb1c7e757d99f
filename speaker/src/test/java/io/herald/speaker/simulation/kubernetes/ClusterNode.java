package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.api.PodWithdrawal;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** A machine as Kubernetes sees it: its Node, its kubelet and its kube-proxy's watch. */
public final class ClusterNode {
  /** How long the node controller waits for a kubelet before the Node is no longer Ready. */
  private static final long GRACE_PERIOD = 50_000 * MS;

  /** How long pods tolerate a Node that is not Ready. */
  private static final long EVICTION = 300_000 * MS;

  private static final long MONITOR_PERIOD = 5000 * MS;

  public final int index;
  public final String name;
  public final IpAddress address;
  public final ProxyWatch proxy;
  public boolean powered = true;
  public int boots = 1;

  /** Whether the node does not reach an API server on another machine, as while it is silent. */
  public boolean cutOffFromApi;

  /** Whether the kubelet does nothing, while the node's pods and its kube-proxy go on. */
  public boolean kubeletHangs;

  // The fields of the Node object.
  public boolean cordoned;
  public boolean readyUnknown;
  final Map<String, String> labels = new TreeMap<>();
  int reportedBoots = 1;

  final Kubelet kubelet;
  long bootedAt = Long.MIN_VALUE / 2;
  private final Kubernetes cluster;
  private long lastSeen;

  ClusterNode(Kubernetes cluster, int index, String name, IpAddress address) {
    this.cluster = cluster;
    this.index = index;
    this.name = name;
    this.address = address;
    proxy = new ProxyWatch(cluster, this);
    kubelet = new Kubelet(cluster, this);
    lastSeen = cluster.time.now;
    cluster.time.after(MONITOR_PERIOD, this::monitor);
  }

  /** Returns the range of the addresses of this node's pods. */
  public Cidr podRange() {
    return Cidr.parse("10.244." + index + ".0/24");
  }

  public boolean reachesApi() {
    return cluster.api.isReachedBy(this);
  }

  /** Returns the access to the API with which this node's speaker marks pods. */
  public PodWithdrawal podWithdrawal(Executor speaker) {
    return new SimulatedPodWithdrawal(cluster, this, speaker);
  }

  public void powerOff() {
    if (powered) {
      powered = false;
      proxy.lostPower();
      kubelet.lostPower();
    }
  }

  public void boot() {
    if (!powered) {
      powered = true;
      kubeletHangs = false;
      boots++;
      bootedAt = cluster.time.now;
      proxy.booted();
      kubelet.booted();
    }
  }

  public boolean hasLabel(String label) {
    return labels.containsKey(label);
  }

  /** Adds or removes a label without a value. */
  public void label(String label, boolean present) {
    cluster.time.note(name, (present ? "gets" : "loses") + " the label " + label);
    labels.compute(label, (key, before) -> present ? "" : null);
    publish();
  }

  public void cordon(boolean on) {
    cluster.time.note(name, on ? "is cordoned" : "is uncordoned");
    cordoned = on;
    publish();
  }

  /** Writes the Node object. */
  void publish() {
    cluster.api.written(() -> Manifests.node(this), false);
  }

  /** Runs an action after {@code delay}, unless the node has lost power by then. */
  void whileUp(long delay, Runnable action) {
    int boot = boots;
    cluster.time.after(
        delay,
        () -> {
          if (powered && boots == boot) {
            action.run();
          }
        });
  }

  /** Does the work of the node controller, which waits anew after an outage of the API server. */
  private void monitor() {
    cluster.time.after(MONITOR_PERIOD, this::monitor);
    long silence = cluster.time.now - lastSeen;
    if (!cluster.api.isUp()) {
      lastSeen = cluster.time.now;
    } else if (reachesApi() && !kubeletHangs) {
      reportStatus();
    } else if (silence > GRACE_PERIOD && !readyUnknown) {
      cluster.time.note(name, "is not Ready");
      readyUnknown = true;
      publish();
      pods().forEach(pod -> pod.setReady(false, "is not ready, because its Node is not"));
    } else if (silence > GRACE_PERIOD + EVICTION) {
      evictPods();
    }
  }

  /** Records a request of the kubelet. */
  void reportStatus() {
    lastSeen = cluster.time.now;
    if (readyUnknown || reportedBoots != boots) {
      cluster.time.note(name, "is Ready");
      readyUnknown = false;
      reportedBoots = boots;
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
