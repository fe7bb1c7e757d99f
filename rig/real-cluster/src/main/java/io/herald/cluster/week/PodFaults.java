package io.herald.cluster.week;

import io.herald.cluster.BusyPod;
import io.herald.cluster.RealCluster;
import io.herald.cluster.RunningPod;
import io.herald.cluster.week.Applications.Pod;
import io.herald.cluster.week.Event.Type;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.Random;
import java.util.Set;

/**
 * Faults of an application's pods and clients. Each method returns when its fault has ended.
 *
 * @param events receives the faults that matter to the verdict
 */
record PodFaults(RealCluster cluster, Applications applications, Random chance, Set<Event> events) {
  private static final String TRACK_CONNECTIONS =
      "nft 'table inet track { chain input { type filter hook input priority 0; ct state new; }; }'";

  /**
   * Kills a terminating pod, and drops the packets with which its kernel would tell the clients.
   */
  void vanish(Application application) {
    var pod = applications.anyPod(application, chance);
    var running = running(pod);
    events.add(Event.fromNow(Type.VANISHED, pod.name()));
    running.drop("output", "tcp flags & (fin | rst) != 0");
    applications.deletePod(pod);
    running.process().destroyForcibly();
  }

  void flap(Application application) {
    var pod = anyPod(application);
    for (int i = 0; i < 3; i++) {
      // The kubelet reports a pod as not ready after three failed probes, which take 3 s.
      unready(pod, () -> Sleep.during(seconds(4, 7)));
      Sleep.during(seconds(2, 4));
    }
  }

  void busy(Application application) {
    var pod = anyPod(application);
    var address = applications.awaitAddress(application.name());
    Runnable fault =
        () -> {
          var busy = BusyPod.start(pod, cluster.clientHost(), address, Applications.PORT);
          Sleep.during(seconds(15, 30));
          busy.close();
        };
    events.add(Event.during(Type.BUSY, pod.name(), fault));
  }

  void lossyClients(Application application) {
    try (var clients = clientsOf(application)) {
      perhapsUnready(application, () -> clients.losePackets(seconds(15, 25)));
    }
  }

  /**
   * Switches the selector. The old pods then drop new connections, as under a NetworkPolicy that
   * denies by default, while some of their clients lose packets.
   */
  void lossyClientsOfRelabelledPods(Application application, Revision revision) {
    var old = applications.pods(application).stream().map(this::running).toList();
    // A pod must have seen its open connections before it can tell new ones from them.
    old.forEach(pod -> pod.run(TRACK_CONNECTIONS));
    try (var clients = clientsOf(application)) {
      applications.switchSelector(
          application,
          revision,
          () -> {
            Sleep.during(Applications.A_WHILE);
            old.forEach(pod -> pod.drop("input", "tcp dport 7 ct state new"));
            clients.losePackets(seconds(15, 25));
          });
    }
  }

  void stalledClients(Application application) {
    try (var clients = clientsOf(application)) {
      perhapsUnready(application, () -> clients.stopReading(seconds(15, 25)));
    }
  }

  /** Herald examines only the connections of pods that are not ready, so half the runs have one. */
  private void perhapsUnready(Application application, Runnable action) {
    if (chance.nextBoolean()) {
      unready(anyPod(application), action);
    } else {
      action.run();
    }
  }

  private static void unready(RunningPod pod, Runnable action) {
    pod.signal("HUP");
    action.run();
    pod.signal("USR2");
  }

  private BadClients clientsOf(Application application) {
    return new BadClients(cluster, applications.awaitAddress(application.name()));
  }

  private RunningPod anyPod(Application application) {
    return running(applications.anyPod(application, chance));
  }

  private RunningPod running(Pod pod) {
    return cluster.machine(cluster.node(pod.node())).pod(pod.name());
  }

  private Duration seconds(double least, double most) {
    return WeekStep.between(least, most, chance);
  }
}
