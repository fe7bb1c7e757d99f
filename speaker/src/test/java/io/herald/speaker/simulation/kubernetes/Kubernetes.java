package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import com.google.gson.JsonObject;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.Observer;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The nodes, applications and Services of one run. */
public final class Kubernetes {
  /** The possible maximum delays in milliseconds. Each kind of channel gets one at random. */
  private static final List<Integer> LAGS = List.of(20, 20, 200, 2000);

  public final ApiServer api = new ApiServer(this);
  public final List<ClusterNode> nodes = new ArrayList<>();
  public final List<LoadBalancer> services = new ArrayList<>();
  public final List<Deployment> deployments = new ArrayList<>();

  /** The pools, which every node may announce. A test may replace them before time passes. */
  List<JsonObject> pools = List.of(Manifests.pool("all", Manifests.POOL));

  /** The longest delay of the EndpointSlice controller, in milliseconds. */
  public int sliceLag = 20;

  /** The longest delay of the allocator's watches, in milliseconds. */
  public int watchLag = 20;

  /** The longest time until a kube-proxy has written the rules for a change, in milliseconds. */
  public int proxyLag = 20;

  public final Changes changes;
  final World world;

  final List<Consumer<Pod>> markListeners = new ArrayList<>();

  /**
   * The time of the latest attempt that an interrupted connection to the API server has planned.
   */
  long interruptedUntil;

  private int names;

  /** Creates a cluster with a Node for each machine, and without applications. */
  public Kubernetes(World world) {
    this.world = world;
    changes = new Changes(this);
    world.machines.forEach(machine -> nodes.add(new ClusterNode(this, machine)));
    world.observe(
        new Observer() {
          @Override
          public void booted(Machine machine) {
            node(machine).booted();
          }

          @Override
          public void poweredOff(Machine machine) {
            node(machine).lostPower();
          }

          @Override
          public void planChanged(Speaker speaker, Plan plan) {
            speaker.elector.onPlan(plan);
          }

          @Override
          public void reportsChanged(Speaker speaker, Map<String, SpeakerReport> reports) {
            speaker.elector.onReports();
          }

          @Override
          public void viewChanged(Speaker speaker, NodeView view) {
            speaker.elector.onView(view);
          }
        });
  }

  /**
   * Lets the slices, the allocator's watches and the kube-proxies lag by up to two seconds each.
   */
  public void drawLags() {
    sliceLag = any(LAGS);
    watchLag = any(LAGS);
    proxyLag = any(LAGS);
  }

  /** Returns the longest time from a pod's change until the allocator and all proxies know it. */
  public long reactionTime() {
    return (Kubelet.LAG + sliceLag + watchLag + proxyLag) * MS;
  }

  /** Returns whether a kubelet, a kube-proxy or a watch has yet to reconnect after a fault. */
  public boolean isCatchingUp() {
    return world.now < interruptedUntil;
  }

  public ClusterNode node(Machine machine) {
    return nodes.get(machine.index);
  }

  public ClusterNode node(String name) {
    return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
  }

  /** Adds an application that already has one ready pod for each entry of {@code on}. */
  public Deployment deploy(List<ClusterNode> on) {
    Deployment app = new Deployment(this);
    on.forEach(app::addReadyPod);
    return app;
  }

  /**
   * Adds a Service, which gets its address from the allocator.
   *
   * @param settings edits the Service before it is written
   */
  public LoadBalancer expose(
      Deployment app, List<ServicePort> ports, Consumer<LoadBalancer> settings) {
    LoadBalancer service = new LoadBalancer(this, app, ports);
    settings.accept(service);
    services.add(service);
    service.writeSlices();
    service.publish();
    return service;
  }

  /** Returns the Services whose status shows this address. */
  public List<LoadBalancer> servicesAt(IpAddress address) {
    return services.stream().filter(service -> address.equals(service.address)).toList();
  }

  /** Returns the pods that exist in the API. */
  public Stream<Pod> pods() {
    return deployments.stream().flatMap(app -> app.pods.stream());
  }

  /** Returns the pod that has this address on its node now. */
  public Optional<Pod> podAt(IpAddress address) {
    return pods().filter(pod -> address.equals(pod.address)).findFirst();
  }

  /** Returns the access to the API with which a speaker marks pods. */
  public PodWithdrawal podWithdrawal(Speaker speaker) {
    return new SimulatedPodWithdrawal(this, speaker);
  }

  /** Calls the listener whenever a speaker has marked a pod as not ready. */
  public void onMark(Consumer<Pod> listener) {
    markListeners.add(listener);
  }

  /**
   * Throws if a Service has no address. Call this when the cluster has been healthy for a while.
   */
  public void checkAllocated() {
    for (LoadBalancer service : services) {
      if (service.address == null || service.asksForAnotherAddress()) {
        throw new Violation(service + " lacks its address");
      }
    }
  }

  List<ClusterNode> registeredNodes() {
    return nodes.stream().filter(node -> node.registered).toList();
  }

  int nextNumber() {
    return ++names;
  }

  long millis(int min, int max) {
    return (min + world.random.nextInt(max - min + 1)) * MS;
  }

  boolean oneIn(int cases) {
    return world.random.nextInt(cases) == 0;
  }

  <T> T any(List<T> choices) {
    return choices.get(world.random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return "API server %s, lags in ms: slices %d, watches %d, kube-proxies %d"
        .formatted(api.host == null ? "outside" : "on " + api.host, sliceLag, watchLag, proxyLag);
  }
}
