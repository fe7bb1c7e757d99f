package io.herald.placement.history;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which nodes can receive the traffic of Services with {@code externalTrafficPolicy: Local}.
 * When a node gets its first pod of such a Service, it drops the traffic until its kube-proxy has
 * processed that pod, which can take a second or more. So the node is used only once it is
 * <em>verified</em>: its kube-proxy reports the pod in each of the Service's IP families, or has
 * failed to for {@link #PROXY_TIMEOUT}. Not thread-safe.
 */
public final class LocalTraffic {

  /**
   * How long to wait for a kube-proxy to report a new pod. After this time the pod's node is used
   * anyway, since the node probably has no kube-proxy, or a firewall blocks the health check.
   */
  static final Duration PROXY_TIMEOUT = Duration.ofSeconds(3);

  /**
   * How long a kube-proxy may need to learn that its node has lost its last serving pod. If the pod
   * is ready again within this time, that kube-proxy can still be about to drop the traffic.
   */
  static final Duration PROXY_LAG = Duration.ofSeconds(5);

  /**
   * A health check that asks a node's kube-proxy whether it sends a Service's traffic to a local
   * pod.
   *
   * @param hosts the node's addresses to ask, one for each of the Service's IP families
   * @param port the Service's {@code healthCheckNodePort}
   */
  public record ProxyCheck(ServiceKey service, String node, List<String> hosts, int port) {}

  /** For each Service, the nodes whose kube-proxy is known to send traffic to a ready local pod. */
  private final Map<ServiceKey, Set<String>> readyNodes = new HashMap<>();

  /**
   * For each Service, the nodes whose kube-proxy is known to send traffic to a local pod, even if
   * that pod is terminating.
   */
  private final Map<ServiceKey, Set<String>> servingNodes = new HashMap<>();

  /**
   * For each Service, the nodes that have just lost their last serving pod, with the time of the
   * loss. A node is removed when its kube-proxy shows that it knows of that.
   */
  private final Map<ServiceKey, Map<String, Long>> unseenLosses = new HashMap<>();

  private final Map<ProxyCheck, Long> pendingChecks = new HashMap<>();

  /** The Services that had a ready pod on a node that was not verified, in the last snapshot. */
  private Set<ServiceKey> unverified = Set.of();

  private ClusterSnapshot last = ClusterSnapshot.EMPTY;
  private boolean initialized;

  /**
   * Finds the nodes that have got their first ready pod of a Service, and returns the checks of
   * their kube-proxies that are not running yet. Pods that are ready in the allocator's first
   * snapshot need no check.
   */
  public List<ProxyCheck> update(
      ClusterSnapshot snapshot, Map<String, SpeakerReport> speakers, long nanos) {
    Set<ServiceKey> changed = snapshot.changedServices(last);
    last = snapshot;
    changed.addAll(unverified);
    unverified = new HashSet<>();
    List<ProxyCheck> checks = new ArrayList<>();
    for (ServiceKey key : changed) {
      Service service = snapshot.services().get(key);
      if (service == null || !service.localTrafficOnly() || service.healthCheckNodePort() == 0) {
        readyNodes.remove(key);
        servingNodes.remove(key);
      } else {
        Endpoints endpoints = snapshot.endpointsOf(service.key());
        readyNodes.getOrDefault(service.key(), Set.of()).stream()
            .filter(node -> !endpoints.servingNodes().contains(node))
            .forEach(node -> lossesOf(service.key()).put(node, nanos));
        Set<String> ready = verified(readyNodes, service.key(), endpoints.readyNodes());
        verified(servingNodes, service.key(), endpoints.servingNodes());
        if (!ready.containsAll(endpoints.readyNodes())) {
          unverified.add(key);
        }
        for (String node : endpoints.readyNodes()) {
          SpeakerReport speaker = speakers.get(node);
          if (speaker != null && !ready.contains(node)) {
            checks.add(
                new ProxyCheck(
                    service.key(),
                    node,
                    hosts(service, speaker, snapshot),
                    service.healthCheckNodePort()));
          }
        }
      }
    }
    initialized = true;
    unseenLosses.values().forEach(nodes -> nodes.values().removeIf(at -> !isRecent(at, nanos)));
    unseenLosses.values().removeIf(Map::isEmpty);
    pendingChecks.keySet().retainAll(Set.copyOf(checks));
    return checks.stream()
        .filter(check -> pendingChecks.putIfAbsent(check, nanos) == null)
        .toList();
  }

  private Map<String, Long> lossesOf(ServiceKey service) {
    return unseenLosses.computeIfAbsent(service, key -> new HashMap<>());
  }

  private static boolean isRecent(long lostAt, long nanos) {
    return nanos - lostAt < PROXY_LAG.toNanos();
  }

  /**
   * Returns the node's addresses at which to ask its kube-proxy, one for each of the Service's IP
   * families. kube-proxy syncs each family on its own, up to a second apart, and its health check
   * answers only for the family in which it is asked.
   */
  private static List<String> hosts(
      Service service, SpeakerReport speaker, ClusterSnapshot snapshot) {
    String primary = speaker.memberId().host();
    List<IpAddress> addresses =
        Stream.concat(
                IpAddress.tryParse(primary).stream(),
                Stream.ofNullable(snapshot.nodes().get(speaker.node()))
                    .flatMap(node -> node.addresses().stream())
                    .sorted())
            .toList();
    List<String> hosts =
        service.ipFamilies().stream()
            .flatMap(
                family -> addresses.stream().filter(address -> address.family() == family).limit(1))
            .map(IpAddress::toString)
            .toList();
    return hosts.isEmpty() ? List.of(primary) : hosts;
  }

  /**
   * Returns the nodes whose kube-proxy is known to send the Service's traffic to a local pod. Nodes
   * that no longer have a pod are first removed from {@code known}.
   *
   * @param current the nodes that have a pod of the Service; in the first snapshot, their
   *     kube-proxies are all assumed to be up to date
   */
  private Set<String> verified(
      Map<ServiceKey, Set<String>> known, ServiceKey service, Set<String> current) {
    Set<String> nodes =
        known.computeIfAbsent(service, key -> new HashSet<>(initialized ? Set.of() : current));
    nodes.retainAll(current);
    return nodes;
  }

  /**
   * Records the result of a kube-proxy's health check, and returns false if the check has to be
   * repeated.
   *
   * @param serves whether the kube-proxy has reported a ready pod on its node
   */
  public boolean recordAnswer(ProxyCheck check, boolean serves, long nanos) {
    Long since = pendingChecks.get(check);
    if (since == null) {
      return true;
    }
    Map<String, Long> losses = lossesOf(check.service());
    if (!serves) {
      losses.remove(check.node());
    }
    Long lostAt = losses.get(check.node());
    boolean confirmed = serves && (lostAt == null || !isRecent(lostAt, nanos));
    if (!confirmed && nanos - since < PROXY_TIMEOUT.toNanos()) {
      return false;
    }
    markVerified(check);
    if (!confirmed) {
      // The node's kube-proxy has not reported its new pod in time, so the node is used anyway. Do
      // the same for the Service's other nodes that have waited at least as long. Otherwise this
      // node would briefly be the only usable one, and the address would move to it needlessly.
      List.copyOf(pendingChecks.entrySet()).stream()
          .filter(other -> other.getKey().service().equals(check.service()))
          .filter(other -> other.getValue() - since <= 0)
          .forEach(other -> markVerified(other.getKey()));
    }
    return true;
  }

  private void markVerified(ProxyCheck check) {
    pendingChecks.remove(check);
    readyNodes.computeIfAbsent(check.service(), key -> new HashSet<>()).add(check.node());
    servingNodes.computeIfAbsent(check.service(), key -> new HashSet<>()).add(check.node());
  }

  /**
   * Returns the snapshot without the endpoints of nodes that would still drop a Service's traffic.
   * Such a node has just got its first ready pod of the Service, but its kube-proxy does not yet
   * report a local pod when the allocator asks at the Service's {@code healthCheckNodePort}. A
   * Service keeps all its endpoints if none would remain.
   *
   * <p>A node that already owns an address of the Service is never left out. The address would
   * otherwise move, and break its connections, whenever another node's kube-proxy answers a moment
   * earlier.
   */
  public ClusterSnapshot withoutUnverified(ClusterSnapshot snapshot, Plan plan) {
    if (pendingChecks.isEmpty()) {
      return snapshot;
    }
    Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
    for (ProxyCheck check : pendingChecks.keySet()) {
      ServiceKey key = check.service();
      if (!concernsOwner(check, snapshot, plan) && snapshot.endpoints().containsKey(key)) {
        endpoints.put(key, without(check, endpoints.getOrDefault(key, snapshot.endpointsOf(key))));
      }
    }
    endpoints.values().removeIf(left -> left.servingNodes().isEmpty());
    return snapshot.withChangedEndpoints(endpoints);
  }

  /**
   * Returns whether the checked node may own an address of the Service. Any node may if the Service
   * can share an address but shows none yet, because the plan can have its address before the watch
   * delivers the status.
   */
  private static boolean concernsOwner(ProxyCheck check, ClusterSnapshot snapshot, Plan plan) {
    return Stream.ofNullable(snapshot.services().get(check.service()))
        .anyMatch(
            service ->
                service.ingress().isEmpty()
                    ? !service.sharingKey().isEmpty()
                    : service.ingress().stream()
                        .flatMap(
                            address ->
                                plan.assignment(address).flatMap(Assignment::lastOwner).stream())
                        .anyMatch(check.node()::equals));
  }

  private Endpoints without(ProxyCheck check, Endpoints all) {
    SortedSet<String> serving = new TreeSet<>(all.servingNodes());
    SortedSet<String> ready = new TreeSet<>(all.readyNodes());
    if (!servingNodes.getOrDefault(check.service(), Set.of()).contains(check.node())) {
      serving.remove(check.node());
    }
    ready.remove(check.node());
    Map<String, Integer> counts = new HashMap<>(all.podCounts());
    counts.put(check.node(), 0);
    return new Endpoints(
        all.anyServing(),
        serving,
        ready,
        counts,
        all.readyPods(),
        all.unreadyPods(),
        all.podNode(),
        all.terminatingPods(),
        all.selectsPodsWithoutPorts(),
        all.unreadyNodes(),
        all.toleratedNodes());
  }
}
