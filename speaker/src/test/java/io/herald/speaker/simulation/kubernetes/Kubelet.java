package io.herald.speaker.simulation.kubernetes;

import io.herald.model.net.IpAddress;
import java.util.Objects;

/** Starts, probes and stops the pods of one node, and reports their status to the API server. */
final class Kubelet {
  /** The longest delay between the kubelet and the API server, in milliseconds. */
  static final int LAG = 20;

  /** The longest time in which a kubelet notices that a container has exited, in milliseconds. */
  static final int EXIT_NOTICED = 1000;

  /**
   * The interval at which a kubelet corrects a status that others have changed, in milliseconds.
   */
  private static final int STATUS_SYNC = 10_000;

  private final Kubernetes cluster;
  private final ClusterNode node;
  private final Lag connection;
  private int addresses;

  Kubelet(Kubernetes cluster, ClusterNode node) {
    this.cluster = cluster;
    this.node = node;
    connection = new Lag(cluster, () -> LAG, () -> !node.kubeletHangs && node.reachesApi());
  }

  /** Sets up a pod that has been running since before the run began. */
  void adopt(Pod pod) {
    pod.address = pod.reportedAddress = nextAddress();
    pod.passesProbe = pod.ready = true;
    setRunning(pod, true);
  }

  void scheduled(Pod pod) {
    send(() -> start(pod, cluster.millis(500, 5000)));
  }

  void deleted(Pod pod) {
    long drain = cluster.oneIn(4) ? cluster.millis(0, 15_000) : cluster.millis(0, 200);
    send(
        () -> {
          pod.stopping = true;
          later(pod, pod.running ? pod.app.preStop + drain : 0, () -> exit(pod));
        });
  }

  /** Makes the readiness probe fail for a while. The pod keeps its connections. */
  void failProbe(Pod pod) {
    if (pod.app.hasProbe && pod.passesProbe && pod.running) {
      probed(pod, false);
      later(pod, cluster.millis(1000, 60_000), () -> probed(pod, pod.running));
    }
  }

  /** Restarts the pod's container, which keeps the pod's address. */
  void restart(Pod pod) {
    if (pod.running && !pod.stopping) {
      cluster.world.note(pod.app.name, pod + " exits, and will be restarted");
      setRunning(pod, false);
      start(pod, cluster.millis(1500, 10_000));
      later(pod, cluster.millis(50, EXIT_NOTICED), () -> probed(pod, false));
    }
  }

  /** Ends the pod's process for good, and then removes the pod from the API. */
  void exit(Pod pod) {
    cluster.world.note(pod.app.name, pod + " exits");
    pod.stopping = true;
    setRunning(pod, false);
    long noticed = cluster.millis(50, EXIT_NOTICED);
    later(pod, noticed, () -> probed(pod, false));
    later(
        pod,
        noticed + cluster.millis(0, 1000),
        () -> {
          pod.address = null;
          send(() -> pod.app.remove(pod));
        });
  }

  void lostPower() {
    connection.clear();
    for (Pod pod : node.pods()) {
      pod.address = null;
      pod.passesProbe = false;
      setRunning(pod, false);
    }
  }

  /** Starts the node's pods again. A kubelet learns of them only from the API server. */
  void booted() {
    node.machine.inKernel(cluster.millis(100, 3000), () -> send(this::list));
  }

  private void list() {
    node.reportStatus();
    for (Pod pod : node.pods()) {
      if (pod.terminating || pod.stopping) {
        exit(pod);
      } else if (!pod.running) {
        start(pod, cluster.millis(3000, 20_000));
        report(pod);
      }
    }
  }

  void reconcileLater(Pod pod) {
    node.machine.inKernel(cluster.millis(0, STATUS_SYNC), () -> report(pod));
  }

  private void start(Pod pod, long delay) {
    if (!pod.stopping && !pod.running) {
      pod.attempts++;
      later(pod, delay, () -> run(pod));
    }
  }

  private void run(Pod pod) {
    if (pod.stopping) {
      return;
    }
    if (pod.address == null) {
      pod.address = nextAddress();
    }
    cluster.world.note(pod.app.name, pod + " runs at " + pod.address);
    setRunning(pod, true);
    // The kubelet usually reports a pod without a probe as ready together with its address.
    boolean slow = pod.version == pod.app.slowVersion;
    boolean hasProbe = (pod.app.hasProbe || slow) && pod.hasPorts;
    probed(pod, !hasProbe && !cluster.oneIn(4));
    if (!pod.passesProbe) {
      long wait =
          hasProbe ? cluster.millis(1000, slow ? 150_000 : 15_000) : cluster.millis(10, 1000);
      later(pod, wait, () -> probed(pod, pod.running));
    }
  }

  private IpAddress nextAddress() {
    return IpAddress.parse("10.244." + node.index + "." + (2 + addresses++ % 250));
  }

  private void setRunning(Pod pod, boolean running) {
    if (pod.running != running) {
      pod.running = running;
      pod.process += running ? 1 : 0;
    }
  }

  private void probed(Pod pod, boolean passes) {
    pod.passesProbe = passes;
    report(pod);
  }

  private void report(Pod pod) {
    send(
        () -> {
          IpAddress address = pod.address == null ? pod.reportedAddress : pod.address;
          pod.marked = false;
          if (pod.ready != pod.passesProbe || !Objects.equals(address, pod.reportedAddress)) {
            pod.ready = pod.passesProbe;
            pod.reportedAddress = address;
            pod.app.changed(pod, pod.ready ? "is ready" : "is not ready");
          }
        });
  }

  private void send(Runnable action) {
    if (node.machine.powered) {
      connection.send(action);
    }
  }

  /** Runs an action unless the pod has been restarted, or the node has lost power, by then. */
  private void later(Pod pod, long delay, Runnable action) {
    int attempt = pod.attempts;
    node.machine.inKernel(
        delay,
        () -> {
          if (pod.attempts == attempt) {
            action.run();
          }
        });
  }
}
