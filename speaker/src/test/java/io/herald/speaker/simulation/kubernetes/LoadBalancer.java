package io.herald.speaker.simulation.kubernetes;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Service of the type LoadBalancer, with its EndpointSlices. Call {@link #publish} after editing
 * its fields.
 */
public final class LoadBalancer {
  public static final ServicePort HTTP = new ServicePort("TCP", 80);
  public static final ServicePort DNS_TCP = new ServicePort("TCP", 53);
  public static final ServicePort DNS_UDP = new ServicePort("UDP", 53);
  public static final ServicePort GAME = new ServicePort("UDP", 7777);
  public static final ServicePort SCTP = new ServicePort("SCTP", 3868);

  public final String name;
  public final List<ServicePort> ports;
  public final Map<String, String> annotations = new TreeMap<>();
  public Deployment selected;

  /** Whether {@code externalTrafficPolicy} is {@code Local}. */
  public boolean local;

  /** Whether {@code sessionAffinity} is {@code ClientIP}. */
  public boolean affinity;

  /** The address in the status. The allocator writes it, unless the Service is created with one. */
  public @Nullable IpAddress address;

  public boolean deleted;

  final int number;
  int resourceVersion;
  List<ServicePort> slicePorts = List.of();
  Map<String, ServiceCondition> conditions = Map.of();

  private final Kubernetes cluster;
  private List<Endpoint> withPorts = List.of();
  private List<Endpoint> withoutPorts = List.of();
  private boolean syncDue;

  LoadBalancer(Kubernetes cluster, Deployment selected, List<ServicePort> ports) {
    this.cluster = cluster;
    this.selected = selected;
    this.ports = new ArrayList<>(ports);
    number = cluster.nextNumber();
    name = "svc" + number;
  }

  public ServiceKey key() {
    return new ServiceKey(Manifests.NAMESPACE, name);
  }

  public IpAddress clusterIp() {
    return IpAddress.parse("10.96." + (1 + number / 250) + "." + (1 + number % 250));
  }

  public int healthCheckNodePort() {
    return local ? 30_000 + number : 0;
  }

  /** Returns the slice of the pods that have the Service's ports, as the API server has it. */
  public List<Endpoint> endpoints() {
    return withPorts;
  }

  /** Returns whether the Service requests an address that it does not have. */
  public boolean asksForAnotherAddress() {
    String requested = annotations.get(ServiceAnnotation.LOAD_BALANCER_IPS.key());
    return requested != null && !IpAddress.parse(requested).equals(address);
  }

  /** Writes the Service object. */
  public void publish() {
    cluster.world.note(name, deleted ? "is deleted" : describe());
    store(true);
    syncSlices();
  }

  public void delete() {
    deleted = true;
    cluster.services.remove(this);
    publish();
  }

  /** Gives the Service a new version, and sends it to the watches. */
  void store(boolean concernsProxies) {
    resourceVersion++;
    cluster.api.written(() -> Manifests.service(this), deleted);
    if (concernsProxies) {
      cluster.nodes.forEach(node -> node.proxy.send(this));
    }
  }

  /** Updates the slices after a delay, so that they may skip a pod's short-lived states. */
  void syncSlices() {
    if (!syncDue) {
      syncDue = true;
      cluster.world.after(
          cluster.millis(1, cluster.sliceLag), () -> cluster.api.whenUp(this::writeSlices));
    }
  }

  void writeSlices() {
    syncDue = false;
    List<ServicePort> current = List.copyOf(ports);
    boolean portsChanged = !current.equals(slicePorts);
    slicePorts = current;
    if (portsChanged || !select(true).equals(withPorts)) {
      withPorts = select(true);
      cluster.nodes.forEach(node -> node.proxy.send(this));
      cluster.api.written(() -> Manifests.slice(this, true), deleted);
    }
    if (!select(false).equals(withoutPorts)) {
      withoutPorts = select(false);
      cluster.api.written(() -> Manifests.slice(this, false), deleted);
    }
  }

  private List<Endpoint> select(boolean hasPorts) {
    return selected.pods.stream()
        .filter(pod -> !deleted && pod.hasPorts == hasPorts && pod.reportedAddress != null)
        .map(pod -> new Endpoint(pod, pod.reportedAddress, pod.ready, pod.terminating))
        .toList();
  }

  List<Endpoint> slice(boolean hasPorts) {
    return hasPorts ? withPorts : withoutPorts;
  }

  ProxyWatch.Rules rules() {
    return deleted
        ? new ProxyWatch.Rules(this, null, List.of(), local, affinity, List.of())
        : new ProxyWatch.Rules(this, address, List.copyOf(ports), local, affinity, withPorts);
  }

  private String describe() {
    return (local ? "Local " : "Cluster ")
        + ports
        + (affinity ? " with affinity" : "")
        + (address == null ? "" : " at " + address)
        + " selects "
        + selected.name
        + (annotations.isEmpty() ? "" : " " + annotations);
  }

  @Override
  public String toString() {
    return name;
  }
}
