package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.week.Deployment.Strategy;
import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What happens to a cluster in an ordinary week, in an order that the seed determines. */
public final class Week {
  enum Step {
    ROLLING_UPDATE,
    UPDATE_WITHOUT_SURGE,
    RECREATE,
    SCALE,
    DELETE_POD,
    VANISH,
    SLOW_START,
    FAIL_PROBE,
    RESTART_CONTAINER,
    SWITCH_SELECTOR,
    RUN_JOB,
    ADD_PORT,
    SHARE_ADDRESS,
    STOP_SHARING,
    CORDON,
    EVICT,
    EXCLUDE_NODE,
    PREFER_NODE,
    ADD_NODE,
    UPDATE_SPEAKERS,
    REBOOT,
    COLD_START,
    SILENCE,
    REPEATED_SILENCE,
    SLOW_PROXY,
    DEAD_PROXY,
    NOT_READY
  }

  /**
   * The time without steps at the start and end of a run. It lets the nodes boot, or lets a pod end
   * and the planner's subsequent delay expire.
   */
  private static final long QUIET = 45_000 * MS;

  private final Cluster cluster;
  private final List<Step> kinds;

  Week(Cluster cluster, List<Step> kinds) {
    this.cluster = cluster;
    this.kinds = kinds;
  }

  /** Runs one seed, and returns the outcome of each move for the clients. */
  public static List<Clients.Outcome> simulate(long seed) {
    Cluster cluster = new Cluster(seed);
    try {
      new Week(cluster, List.of(Step.values())).run(2 + Math.floorMod(seed, 5));
    } catch (Violation violation) {
      throw new AssertionError(
          "seed %d, %s, at %.3f s: %s%n%s"
              .formatted(
                  seed, cluster, cluster.now / 1e9, violation.getMessage(), cluster.timeline),
          violation);
    }
    return cluster.clients.moves;
  }

  /** Starts the cluster, and takes the steps. About half of them overlap with the one before. */
  void run(int count) {
    for (int nodes = cluster.any(List.of(1, 2, 2, 3, 3)); nodes > 0; nodes--) {
      cluster.addHost();
    }
    for (int services = 1 + cluster.random.nextInt(3); services > 0; services--) {
      new LoadBalancer(cluster, cluster.freeAddress(), cluster.oneIn(3), new Deployment(cluster));
    }
    bootAll(cluster.hosts);
    cluster.run(QUIET);
    for (int i = 0; i < count; i++) {
      take(cluster.any(kinds));
      cluster.clients.look();
      cluster.run(cluster.millis(0, cluster.any(List.of(2000, 15_000, 60_000))));
    }
    cluster.run(QUIET);
  }

  private void take(Step step) {
    cluster.note("*", step.name());
    // Half of the steps concern the first Service, so that they often overlap on one Service.
    LoadBalancer service =
        cluster.oneIn(2) ? cluster.services.get(0) : cluster.any(cluster.services);
    Deployment app = service.selected;
    Host host = cluster.any(cluster.hosts);
    switch (step) {
      case ROLLING_UPDATE -> app.update(Strategy.SURGE);
      case UPDATE_WITHOUT_SURGE -> app.update(Strategy.NO_SURGE);
      case RECREATE -> app.update(Strategy.RECREATE);
      case SCALE -> app.scale(cluster.random.nextInt(4));
      case DELETE_POD -> withAnyPod(app, app::delete);
      case VANISH -> withAnyPod(app, app::vanish);
      case SLOW_START -> app.updateToSlowVersion(cluster.any(List.of(Strategy.values())));
      case FAIL_PROBE -> withAnyPod(app, app::failProbe);
      case RESTART_CONTAINER -> withAnyPod(app, app::restart);
      case SWITCH_SELECTOR -> switchSelector(app);
      case RUN_JOB -> app.runJob();
      case ADD_PORT -> addPort(service);
      case SHARE_ADDRESS -> share(service);
      case STOP_SHARING -> stopSharing(service);
      case CORDON -> cordon(host);
      case EVICT -> evict(host);
      case EXCLUDE_NODE -> forAWhile(on -> exclude(host, on));
      case PREFER_NODE -> forAWhile(on -> prefer(service, Optional.of(host).filter(any -> on)));
      case ADD_NODE -> addNode();
      case UPDATE_SPEAKERS -> ifAllSpeakersRun(() -> updateSpeaker(0));
      case REBOOT -> ifAllSpeakersRun(() -> reboot(host));
      case COLD_START -> ifAllSpeakersRun(this::coldStart);
      case SILENCE -> silence(host, 1);
      case REPEATED_SILENCE -> silence(host, 5);
      case SLOW_PROXY -> stopProxy(host, cluster.millis(1000, 50_000));
      case DEAD_PROXY -> stopProxy(host, cluster.millis(70_000, 120_000));
      case NOT_READY -> notReady(host);
    }
  }

  private void withAnyPod(Deployment app, Consumer<Pod> action) {
    if (!app.active().isEmpty()) {
      action.accept(cluster.any(app.active()));
    }
  }

  private void forAWhile(Consumer<Boolean> setting) {
    setting.accept(true);
    cluster.after(cluster.millis(1000, 90_000), () -> setting.accept(false));
  }

  /** Switches to a second Deployment, which may not be ready yet, and removes the first later. */
  private void switchSelector(Deployment blue) {
    Deployment green = new Deployment(cluster);
    cluster.after(
        cluster.millis(0, 30_000),
        () -> {
          for (LoadBalancer service : cluster.services) {
            if (service.selected == blue) {
              service.selected = green;
              service.publish();
              service.syncSlices();
            }
          }
          cluster.after(cluster.millis(0, 60_000), () -> blue.scale(0));
        });
  }

  private void addPort(LoadBalancer service) {
    service.traffic.addAll(List.of(Traffic.TCP, Traffic.UDP));
    service.publish();
  }

  /** Adds a Service at the same address. With the policy Local, it must select the same pods. */
  private void share(LoadBalancer first) {
    Deployment app = first.local || cluster.oneIn(2) ? first.selected : new Deployment(cluster);
    new LoadBalancer(cluster, first.address, first.local, app);
  }

  private void stopSharing(LoadBalancer service) {
    List<LoadBalancer> sharing = cluster.servicesAt(service.address);
    if (sharing.size() > 1) {
      LoadBalancer leaving = cluster.any(sharing);
      leaving.address = cluster.freeAddress();
      leaving.publish();
    }
  }

  private void cordon(Host host) {
    forAWhile(
        on -> {
          cluster.note(host.name, on ? "is cordoned" : "is uncordoned");
          host.cordoned = on;
          host.publish();
        });
  }

  /** Does what {@code kubectl drain} does. */
  private void evict(Host host) {
    cordon(host);
    for (Deployment app : cluster.deployments) {
      app.active().stream().filter(pod -> pod.host == host).forEach(app::delete);
    }
  }

  private void exclude(Host host, boolean on) {
    cluster.note(host.name, on ? "is excluded" : "is no longer excluded");
    host.excluded = on;
    host.publish();
  }

  private void prefer(LoadBalancer service, Optional<Host> host) {
    service.preferredNode = host;
    service.publish();
  }

  private void addNode() {
    if (cluster.hosts.size() < Cluster.MAX_NODES) {
      cluster.addHost().boot();
    }
  }

  private void silence(Host host, int times) {
    ifAllSpeakersRun(
        () -> {
          long duration = cluster.millis(300, 4000);
          host.fallSilent(duration);
          if (times > 1) {
            cluster.after(duration + cluster.millis(1000, 5000), () -> silence(host, times - 1));
          }
        });
  }

  private void stopProxy(Host host, long duration) {
    if (host.powered && !host.proxyStopped) {
      host.stopProxy(duration);
    }
  }

  /**
   * Lets a Node be not Ready while it forwards, as when its kubelet cannot reach the API server.
   */
  private void notReady(Host host) {
    if (host.powered) {
      host.setReadyUnknown(true);
      host.whileUp(cluster.millis(1000, 90_000), () -> host.setReadyUnknown(false));
    }
  }

  private void ifAllSpeakersRun(Runnable action) {
    if (cluster.hosts.stream().allMatch(host -> host.speakerRuns && !host.cutOff)) {
      action.run();
    }
  }

  /** Replaces the speakers one after another, as their DaemonSet does. */
  private void updateSpeaker(int index) {
    Host host = cluster.hosts.get(index);
    host.stopSpeaker();
    host.whileUp(
        cluster.millis(1000, 8000),
        () -> {
          host.startSpeaker();
          if (index + 1 < cluster.hosts.size()) {
            cluster.after(
                cluster.millis(3000, 10_000),
                () -> ifAllSpeakersRun(() -> updateSpeaker(index + 1)));
          }
        });
  }

  private void reboot(Host host) {
    host.powerOff();
    cluster.after(cluster.millis(15_000, 70_000), host::boot);
  }

  private void coldStart() {
    List<Host> hosts = List.copyOf(cluster.hosts);
    hosts.forEach(Host::powerOff);
    cluster.after(10_000 * MS, () -> bootAll(hosts));
  }

  private void bootAll(List<Host> hosts) {
    int spread = cluster.any(List.of(1000, 30_000));
    hosts.forEach(host -> cluster.after(cluster.millis(100, spread), host::boot));
  }
}
