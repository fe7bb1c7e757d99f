package io.herald.speaker.simulation.kubernetes;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What one node's kube-proxy has received from the API server, and has written as rules. */
public final class ProxyWatch {
  /**
   * One Service as a kube-proxy knows it. A deleted Service has no address, ports or endpoints.
   *
   * @param address the address in the Service's status, if it has one
   * @param endpoints the pods on all nodes that have the Service's ports
   */
  public record Rules(
      LoadBalancer service,
      @Nullable IpAddress address,
      List<ServicePort> ports,
      boolean local,
      boolean affinity,
      List<Endpoint> endpoints) {

    /**
     * Returns where new connections from outside the cluster go on this node: to the ready pods, or
     * else to those that still serve while they terminate.
     */
    public List<Endpoint> usableOn(ClusterNode node) {
      List<Endpoint> serving =
          endpoints.stream()
              .filter(endpoint -> endpoint.serving() && (!local || endpoint.pod().node == node))
              .toList();
      List<Endpoint> ready = serving.stream().filter(Endpoint::ready).toList();
      return ready.isEmpty() ? serving : ready;
    }
  }

  /** Whether kube-proxy has stopped. The rules that it has written go on working. */
  public boolean stopped;

  public long stoppedAt;

  private final Kubernetes cluster;
  private final ClusterNode node;
  private final Lag watch;
  private final Map<LoadBalancer, Rules> written = new LinkedHashMap<>();
  private final List<Consumer<Rules>> listeners = new ArrayList<>();
  private boolean started = true;
  private boolean hasRules = true;

  ProxyWatch(Kubernetes cluster, ClusterNode node) {
    this.cluster = cluster;
    this.node = node;
    watch = new Lag(cluster, () -> cluster.proxyLag, () -> !stopped && node.reachesApi());
  }

  /** Returns the rules in the node's kernel. A loss of power removes them without a notice. */
  public Map<LoadBalancer, Rules> rules() {
    return written;
  }

  /** Calls the listener whenever kube-proxy has written a Service's rules. */
  public void onChange(Consumer<Rules> listener) {
    listeners.add(listener);
  }

  /** Returns whether kube-proxy runs, and has written all rules since it started. */
  public boolean isHealthy() {
    return started && !stopped;
  }

  /** Returns whether kube-proxy has written its rules since the node booted. */
  public boolean hasRules() {
    return hasRules;
  }

  void setStopped(boolean next) {
    if (stopped != next && node.machine.powered) {
      cluster.world.note(node.name, next ? "stops its kube-proxy" : "starts its kube-proxy");
      stopped = next;
      stoppedAt = next ? cluster.world.now : stoppedAt;
      // A new kube-proxy lists the Services, and is healthy once it has written their rules.
      started = false;
      watch.clear();
      if (!next) {
        watch.send(this::list);
      }
    }
  }

  /** Returns the answer of a {@code healthCheckNodePort}. */
  boolean hasReadyPod(int healthCheckNodePort) {
    return isHealthy()
        && written.values().stream()
            .filter(rules -> rules.service().healthCheckNodePort() == healthCheckNodePort)
            .flatMap(rules -> rules.usableOn(node).stream())
            .anyMatch(Endpoint::ready);
  }

  void send(LoadBalancer service) {
    if (started) {
      Rules rules = service.rules();
      watch.send(() -> write(rules));
    }
  }

  private void write(Rules rules) {
    written.compute(rules.service(), (service, before) -> rules.ports().isEmpty() ? null : rules);
    listeners.forEach(listener -> listener.accept(rules));
  }

  void lostPower() {
    started = false;
    stopped = false;
    watch.clear();
    written.clear();
    hasRules = false;
  }

  void booted() {
    node.machine.inKernel(cluster.millis(1000, 7000), () -> watch.send(this::list));
  }

  private void list() {
    hasRules = true;
    started = true;
    List.copyOf(written.keySet()).stream()
        .filter(service -> service.deleted)
        .forEach(service -> write(service.rules()));
    cluster.services.forEach(service -> write(service.rules()));
  }
}
