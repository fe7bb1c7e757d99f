package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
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

  /** The longest delay of the EndpointSlice controller, in milliseconds. */
  public int sliceLag = 20;

  /** The longest delay of the allocator's watches, in milliseconds. */
  public int watchLag = 20;

  /** The longest time until a kube-proxy has written the rules for a change, in milliseconds. */
  public int proxyLag = 20;

  final VirtualTime time;
  final BiPredicate<ClusterNode, ClusterNode> connected;
  final List<Consumer<Pod>> processListeners = new ArrayList<>();
  private int names;

  /**
   * Creates a cluster without nodes.
   *
   * @param connected whether frames pass both ways between two different nodes
   */
  public Kubernetes(VirtualTime time, BiPredicate<ClusterNode, ClusterNode> connected) {
    this.time = time;
    this.connected = connected;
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

  /** Adds a node that has power, and whose kubelet and kube-proxy run. */
  public ClusterNode addNode(String name, IpAddress address) {
    ClusterNode node = new ClusterNode(this, nodes.size(), name, address);
    nodes.add(node);
    node.publish();
    services.forEach(node.proxy::send);
    return node;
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

  /** Calls the listener whenever {@link Pod#running} has changed. */
  public void onProcessChange(Consumer<Pod> listener) {
    processListeners.add(listener);
  }

  int nextNumber() {
    return ++names;
  }

  long millis(int min, int max) {
    return (min + time.random.nextInt(max - min + 1)) * MS;
  }

  boolean oneIn(int cases) {
    return time.random.nextInt(cases) == 0;
  }

  <T> T any(List<T> choices) {
    return choices.get(time.random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return "API server %s, lags in ms: slices %d, watches %d, kube-proxies %d"
        .formatted(api.host == null ? "outside" : "on " + api.host, sliceLag, watchLag, proxyLag);
  }
}
