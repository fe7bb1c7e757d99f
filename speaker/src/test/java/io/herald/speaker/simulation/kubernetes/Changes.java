package io.herald.speaker.simulation.kubernetes;

import static io.herald.model.snapshot.ServiceAnnotation.ALLOW_SHARED_IP;
import static io.herald.model.snapshot.ServiceAnnotation.LOAD_BALANCER_IPS;
import static io.herald.model.snapshot.ServiceAnnotation.PREFERRED_NODE;

import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.Deployment.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The ordinary changes of a cluster, as steps that a random history can draw. */
public final class Changes {
  /** The kinds of change. Those that last for a while end by themselves. */
  public enum Step {
    ROLLING_UPDATE,
    UPDATE_WITHOUT_SURGE,
    RECREATE,
    SCALE,
    DELETE_POD,
    /** A pod ends without having been terminating, as when it completes. */
    VANISH,
    SLOW_START,
    FAIL_PROBE,
    RESTART_CONTAINER,
    SWITCH_SELECTOR,
    RUN_JOB,
    ADD_PORT,
    ADD_SERVICE,
    DELETE_SERVICE,
    SHARE_ADDRESS,
    STOP_SHARING,
    CORDON,
    /** Does what {@code kubectl drain} does. */
    EVICT,
    EXCLUDE_NODE,
    PREFER_NODE,
    /**
     * Boots a machine that is not {@linkplain ClusterNode#registered registered}, if there is one.
     */
    ADD_NODE,
    UPDATE_SPEAKERS,
    SLOW_PROXY,
    DEAD_PROXY,
    /** A kubelet hangs, while its node goes on forwarding. */
    HUNG_KUBELET,
    /** A Node is not Ready, because its kubelet has not renewed its Lease for a while. */
    NOT_READY,
    API_OUTAGE,
    REFUSED_WRITES
  }

  private static final List<List<ServicePort>> PORTS =
      List.of(
          List.of(LoadBalancer.HTTP),
          List.of(LoadBalancer.HTTP),
          List.of(LoadBalancer.HTTP),
          List.of(LoadBalancer.DNS_TCP, LoadBalancer.DNS_UDP),
          List.of(LoadBalancer.GAME),
          List.of(LoadBalancer.HTTP, LoadBalancer.GAME),
          List.of(LoadBalancer.SCTP));

  private final Kubernetes cluster;
  private final World world;

  /** What ends each of the changes that last for a while. */
  private final List<Runnable> ends = new ArrayList<>();

  private boolean updatesSpeakers;
  private int lastFreeAddress = 250;

  Changes(Kubernetes cluster) {
    this.cluster = cluster;
    world = cluster.world;
  }

  /** Adds one to three Services of random kinds, whose pods are ready. */
  public void populate() {
    for (int services = 1 + world.random.nextInt(3); services > 0; services--) {
      List<ClusterNode> on = new ArrayList<>();
      for (int pods = cluster.any(List.of(1, 1, 2, 2, 3)); pods > 0; pods--) {
        on.add(cluster.any(cluster.registeredNodes()));
      }
      addService(cluster.deploy(on));
    }
  }

  public void takeAny() {
    take(cluster.any(List.of(Step.values())));
  }

  /** Takes a step, as soon as the API server is up. The cluster must have a Service. */
  public void take(Step step) {
    cluster.api.whenUp(() -> run(step));
  }

  /** Ends all changes that last for a while, such as a cordon or an outage of the API server. */
  public void endAll() {
    List.copyOf(ends).forEach(this::end);
  }

  private void run(Step step) {
    world.note("*", step.name());
    // Half of the steps concern the first Service, so that they often overlap on one Service.
    LoadBalancer service =
        cluster.oneIn(2) ? cluster.services.get(0) : cluster.any(cluster.services);
    Deployment app = service.selected;
    ClusterNode node = cluster.any(cluster.registeredNodes());
    switch (step) {
      case ROLLING_UPDATE -> app.update(Strategy.SURGE);
      case UPDATE_WITHOUT_SURGE -> app.update(Strategy.NO_SURGE);
      case RECREATE -> app.update(Strategy.RECREATE);
      case SCALE -> app.scale(world.random.nextInt(4));
      case DELETE_POD -> withAnyPod(app, app::delete);
      case VANISH -> withAnyPod(app, pod -> pod.node.kubelet.exit(pod));
      case SLOW_START -> app.updateToSlowVersion(cluster.any(List.of(Strategy.values())));
      case FAIL_PROBE -> withAnyPod(app, pod -> pod.node.kubelet.failProbe(pod));
      case RESTART_CONTAINER -> withAnyPod(app, pod -> pod.node.kubelet.restart(pod));
      case SWITCH_SELECTOR -> switchSelector(app);
      case RUN_JOB -> app.runJob();
      case ADD_PORT -> addPort(service);
      case ADD_SERVICE -> addService(cluster.oneIn(2) ? app : newApplication());
      case DELETE_SERVICE -> delete(service);
      case SHARE_ADDRESS -> share(service);
      case STOP_SHARING -> stopSharing(service);
      case CORDON -> edit(node::cordon);
      case EVICT -> {
        edit(node::cordon);
        node.evictPods();
      }
      case EXCLUDE_NODE -> edit(on -> node.label(Node.EXCLUDE_LABEL, on));
      case PREFER_NODE -> edit(on -> prefer(service, on ? node : null));
      case ADD_NODE -> addNode();
      case UPDATE_SPEAKERS -> updateSpeakers();
      case SLOW_PROXY -> forAWhile(cluster.millis(1000, 50_000), node.proxy::setStopped);
      case DEAD_PROXY -> forAWhile(cluster.millis(70_000, 120_000), node.proxy::setStopped);
      case NOT_READY -> forAWhile(cluster.millis(5000, 60_000), node::setLeaseExpired);
      case HUNG_KUBELET -> forAWhile(cluster.millis(30_000, 90_000), on -> hangKubelet(node, on));
      case API_OUTAGE -> forAWhile(cluster.millis(1000, 60_000), this::stopApi);
      case REFUSED_WRITES -> forAWhile(cluster.millis(1000, 60_000), this::refuseWrites);
    }
  }

  private void withAnyPod(Deployment app, Consumer<Pod> action) {
    List<Pod> running = app.active().stream().filter(pod -> pod.running).toList();
    if (!running.isEmpty()) {
      action.accept(cluster.any(running));
    }
  }

  /** Edits an object, and reverts that later. */
  private void edit(Consumer<Boolean> setting) {
    forAWhile(cluster.millis(1000, 90_000), on -> cluster.api.whenUp(() -> setting.accept(on)));
  }

  private void forAWhile(long duration, Consumer<Boolean> setting) {
    setting.accept(true);
    Runnable revert = () -> setting.accept(false);
    ends.add(revert);
    world.after(duration, () -> end(revert));
  }

  private void end(Runnable revert) {
    if (ends.remove(revert)) {
      revert.run();
    }
  }

  private void later(int maxMillis, Runnable action) {
    world.after(cluster.millis(0, maxMillis), () -> cluster.api.whenUp(action));
  }

  // ---- applications and Services

  private Deployment newApplication() {
    Deployment app = cluster.deploy(List.of());
    app.scale(cluster.any(List.of(1, 1, 1, 2, 3)));
    return app;
  }

  private void addService(Deployment app) {
    cluster.expose(
        app,
        cluster.any(PORTS),
        service -> {
          service.local = cluster.oneIn(3);
          service.affinity = cluster.oneIn(5);
        });
  }

  private void delete(LoadBalancer service) {
    if (cluster.services.size() > 1) {
      service.delete();
    }
  }

  /** Switches to a second Deployment, which may not be ready yet, and removes the first later. */
  private void switchSelector(Deployment blue) {
    Deployment green = newApplication();
    later(
        30_000,
        () -> {
          for (LoadBalancer service : cluster.services) {
            if (service.selected == blue) {
              service.selected = green;
              service.publish();
            }
          }
          later(60_000, () -> blue.scale(0));
        });
  }

  private ServicePort newPort() {
    return new ServicePort(cluster.oneIn(2) ? "UDP" : "TCP", 8000 + cluster.nextNumber());
  }

  private void addPort(LoadBalancer service) {
    service.ports.add(newPort());
    service.publish();
  }

  /** Adds a Service at the same address. With the policy Local, it must select the same pods. */
  private void share(LoadBalancer first) {
    if (first.address == null || first.asksForAnotherAddress()) {
      return;
    }
    first.annotations.putIfAbsent(ALLOW_SHARED_IP.key(), first.name);
    first.publish();
    cluster.expose(
        first.local || cluster.oneIn(2) ? first.selected : newApplication(),
        List.of(newPort()),
        second -> {
          second.local = first.local;
          second.affinity = cluster.oneIn(5);
          second.annotations.put(
              ALLOW_SHARED_IP.key(), first.annotations.get(ALLOW_SHARED_IP.key()));
          second.annotations.put(LOAD_BALANCER_IPS.key(), first.address.toString());
        });
  }

  /** Lets one of the Services at an address ask for another, from the end of the pool. */
  private void stopSharing(LoadBalancer service) {
    if (service.address != null && cluster.servicesAt(service.address).size() > 1) {
      LoadBalancer leaving = cluster.any(cluster.servicesAt(service.address));
      leaving.annotations.put(LOAD_BALANCER_IPS.key(), "192.168.1." + lastFreeAddress--);
      leaving.publish();
    }
  }

  /** Sets the node that a Service prefers, or removes the preference. */
  public void prefer(LoadBalancer service, @Nullable ClusterNode node) {
    if (!service.deleted) {
      service.annotations.compute(
          PREFERRED_NODE.key(), (key, old) -> node == null ? null : node.name);
      service.publish();
    }
  }

  // ---- nodes and the API server

  private void addNode() {
    cluster.nodes.stream()
        .filter(node -> !node.registered && !node.machine.powered)
        .findFirst()
        .ifPresent(
            node -> {
              node.machine.boot();
              node.machine.inKernel(cluster.millis(5000, 15_000), node.machine::start);
            });
  }

  private void updateSpeakers() {
    if (!updatesSpeakers) {
      updatesSpeakers = true;
      ends.add(() -> updatesSpeakers = false);
      updateSpeaker(0);
    }
  }

  /** Replaces the speakers one after another, as their DaemonSet does while all are ready. */
  private void updateSpeaker(int index) {
    List<Machine> machines = cluster.registeredNodes().stream().map(node -> node.machine).toList();
    if (!updatesSpeakers || index == machines.size()) {
      updatesSpeakers = false;
    } else if (machines.stream().allMatch(this::isReady)) {
      world.note(machines.get(index).name, "gets a new speaker");
      machines.get(index).speaker.stepAside();
      world.after(cluster.millis(6000, 12_000), () -> updateSpeaker(index + 1));
    } else {
      world.after(cluster.millis(1000, 3000), () -> updateSpeaker(index));
    }
  }

  private boolean isReady(Machine machine) {
    return machine.awake() && machine.isMember() && cluster.node(machine).reachesApi();
  }

  private void hangKubelet(ClusterNode node, boolean on) {
    world.note(node.name, on ? "has a kubelet that hangs" : "has a working kubelet");
    node.kubeletHangs = on;
  }

  private void stopApi(boolean on) {
    world.note("api", on ? "stops" : "starts");
    cluster.api.stopped = on;
  }

  private void refuseWrites(boolean on) {
    world.note("api", on ? "refuses Herald's writes" : "accepts writes");
    cluster.api.refusesWrites = on;
  }
}
