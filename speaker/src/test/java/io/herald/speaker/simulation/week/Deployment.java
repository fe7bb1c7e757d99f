package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The pods with one set of labels, and what their controllers and kubelets do with them. */
final class Deployment {
  enum Strategy {
    /** Starts a new pod before it deletes an old one, which is the default for few replicas. */
    SURGE,
    /** Deletes an old pod, and starts a new one at the same time. */
    NO_SURGE,
    RECREATE
  }

  /** The longest time in which a kubelet notices that a container has exited, in milliseconds. */
  static final int EXIT_NOTICED = 1000;

  final String name;
  final List<Pod> pods = new ArrayList<>();
  private final Cluster cluster;
  private final boolean hasProbe;
  private final long preStop;
  private Strategy strategy = Strategy.SURGE;
  private int replicas;
  private int version;

  /** The version whose pods need up to 150 s to become ready, if there is one. */
  private int slowVersion = -1;

  Deployment(Cluster cluster) {
    this.cluster = cluster;
    name = "app" + cluster.nextNumber();
    hasProbe = cluster.random.nextBoolean();
    preStop = cluster.oneIn(4) ? 0 : cluster.millis(0, 15_000);
    cluster.deployments.add(this);
    cluster.note(name, (hasProbe ? "has a" : "has no") + " probe, preStop " + preStop / MS + " ms");
    scale(cluster.any(List.of(1, 1, 1, 2, 3)));
  }

  // ---- the controllers

  void scale(int next) {
    cluster.note(name, "is scaled to " + next);
    replicas = next;
    reconcile();
  }

  void update(Strategy next) {
    cluster.note(name, "is updated with " + next);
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
    schedule(false, job -> cluster.after(cluster.millis(5000, 60_000), () -> remove(job)));
  }

  /** Returns the replicas that are not terminating. */
  List<Pod> active() {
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
      schedule(true, pod -> reconcile());
    }
  }

  private static Pod leastReady(List<Pod> pods) {
    return pods.stream().min(Comparator.comparing(pod -> pod.ready)).orElseThrow();
  }

  private void schedule(boolean hasPorts, Consumer<Pod> then) {
    List<Host> hosts = cluster.hosts.stream().filter(host -> !host.cordoned).toList();
    Host host = cluster.any(hosts.isEmpty() ? cluster.hosts : hosts);
    Pod pod = new Pod((hasPorts ? "pod" : "job") + cluster.nextNumber(), host, version, hasPorts);
    pods.add(pod);
    start(pod, cluster.millis(500, 5000), true);
    then.accept(pod);
  }

  // ---- the kubelets

  void delete(Pod pod) {
    pod.terminating = true;
    long drain = cluster.oneIn(4) ? cluster.millis(0, 15_000) : cluster.millis(0, 200);
    if (pod.host.powered) {
      later(pod, pod.running ? preStop + drain : 0, () -> exit(pod));
    }
    changed(pod, "is terminating");
  }

  /** Ends a pod that was never terminating, as when it completes or is deleted by force. */
  void vanish(Pod pod) {
    if (pod.running) {
      exit(pod);
    }
  }

  /** Makes the readiness probe fail for a while. The pod keeps its connections. */
  void failProbe(Pod pod) {
    if (hasProbe && pod.ready && pod.running) {
      setReady(pod, false);
      later(pod, cluster.millis(1000, 60_000), () -> setReady(pod, pod.running));
    }
  }

  /** Restarts the pod's container, which keeps the pod's address. */
  void restart(Pod pod) {
    if (pod.running) {
      cluster.note(name, pod + " exits, and will be restarted");
      pod.running = false;
      start(pod, cluster.millis(1500, 10_000), false);
      later(pod, cluster.millis(50, EXIT_NOTICED), () -> setReady(pod, false));
    }
  }

  void lostPower(Host host) {
    for (Pod pod : on(host)) {
      pod.running = false;
      // A surviving speaker marks the pods as not ready. Otherwise Kubernetes does so, much later.
      host.whileDown(
          cluster.millis(300, 1000),
          () -> setReady(pod, pod.ready && cluster.speakers().isEmpty()));
      host.whileDown(50_000 * MS, () -> setReady(pod, false));
    }
  }

  /** Marks the pods of a silent node as not ready, unless they are the last ones. */
  void mark(Host host) {
    if (pods.stream().anyMatch(pod -> pod.host != host && pod.hasPorts && pod.endpoint().ready())) {
      on(host).stream().filter(pod -> pod.ready).forEach(pod -> setMarked(pod, true));
    }
  }

  void unmark(Host host) {
    on(host).forEach(pod -> setMarked(pod, false));
  }

  private void setMarked(Pod pod, boolean marked) {
    if (pod.marked != marked) {
      pod.marked = marked;
      changed(pod, marked ? "is marked as not ready" : "is no longer marked");
    }
  }

  void booted(Host host) {
    unmark(host);
    for (Pod pod : on(host)) {
      if (pod.terminating) {
        host.whileUp(cluster.millis(100, 3000), () -> remove(pod));
      } else {
        start(pod, cluster.millis(3000, 20_000), pod.ip.isEmpty() || !cluster.oneIn(4));
        later(pod, cluster.millis(100, 3000), () -> setReady(pod, false));
      }
    }
  }

  private List<Pod> on(Host host) {
    return pods.stream().filter(pod -> pod.host == host).toList();
  }

  private void start(Pod pod, long delay, boolean newAddress) {
    pod.starts++;
    later(
        pod,
        delay,
        () -> {
          if (pod.terminating) {
            return;
          }
          if (newAddress) {
            int number = cluster.nextNumber();
            pod.ip = "10." + (pod.host.index + 1) + "." + number / 200 + "." + (number % 200 + 2);
          }
          pod.running = true;
          // The kubelet usually reports a pod without a probe as ready together with its address.
          boolean slow = pod.version == slowVersion;
          boolean probed = (hasProbe || slow) && pod.hasPorts;
          pod.ready = !probed && !cluster.oneIn(4);
          if (!pod.ready) {
            long wait =
                probed ? cluster.millis(1000, slow ? 150_000 : 15_000) : cluster.millis(10, 1000);
            later(pod, wait, () -> setReady(pod, pod.running));
          }
          changed(pod, "runs at " + pod.ip + (pod.ready ? ", and is ready" : ", not ready yet"));
        });
  }

  private void exit(Pod pod) {
    cluster.note(name, pod + " exits");
    pod.running = false;
    long noticed = cluster.millis(50, EXIT_NOTICED);
    later(pod, noticed, () -> setReady(pod, false));
    later(pod, noticed + cluster.millis(0, 1000), () -> remove(pod));
  }

  private void remove(Pod pod) {
    pod.running = false;
    if (pods.remove(pod)) {
      changed(pod, "is gone");
    }
  }

  private void setReady(Pod pod, boolean ready) {
    if (pod.ready != ready && pods.contains(pod)) {
      pod.ready = ready;
      changed(pod, ready ? "is ready" : "is not ready");
    }
  }

  /** Runs an action of the kubelet, unless the pod has been restarted or removed by then. */
  private void later(Pod pod, long delay, Runnable action) {
    int start = pod.starts;
    pod.host.whileUp(
        delay,
        () -> {
          if (pod.starts == start && pods.contains(pod)) {
            action.run();
          }
        });
  }

  private void changed(Pod pod, String what) {
    cluster.note(name, pod + " " + what);
    cluster.services.stream()
        .filter(service -> service.selected == this)
        .forEach(LoadBalancer::syncSlices);
    reconcile();
  }
}
