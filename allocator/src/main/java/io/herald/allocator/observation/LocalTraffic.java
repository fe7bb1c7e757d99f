package io.herald.allocator.observation;

import io.herald.model.net.IpAddress;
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
 * Until a node's kube-proxy knows about a new pod, which can take a second or more, the node drops
 * that traffic. So a node counts only once its kube-proxy is ready. Not thread-safe.
 */
public final class LocalTraffic {

  /** If a kube-proxy has not answered by then, the node has none or a firewall blocks it. */
  static final Duration PROXY_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A health check of a node's kube-proxy, at the Service's {@code healthCheckNodePort} on all of
   * these hosts.
   */
  public record ProxyCheck(ServiceKey service, String node, List<String> hosts, int port) {}

  /** The nodes whose kube-proxy knows a ready pod. */
  private final Map<ServiceKey, Set<String>> readyNodes = new HashMap<>();

  /** Those, and the nodes whose kube-proxy still uses a terminating pod. */
  private final Map<ServiceKey, Set<String>> servingNodes = new HashMap<>();

  private final Map<ProxyCheck, Long> pendingChecks = new HashMap<>();
  private boolean initialized;

  /**
   * Updates the state from a snapshot and returns the new checks to run. Pods that are ready in the
   * first snapshot are assumed to be known to their kube-proxy.
   */
  public List<ProxyCheck> update(
      ClusterSnapshot snapshot, Map<String, SpeakerReport> speakers, long nanos) {
    Set<ServiceKey> local = new HashSet<>();
    List<ProxyCheck> checks = new ArrayList<>();
    for (Service service : snapshot.services().values()) {
      if (service.localTrafficOnly() && service.healthCheckNodePort() != 0) {

        local.add(service.key());
        Endpoints endpoints = snapshot.endpointsOf(service.key());
        Set<String> ready = verified(readyNodes, service.key(), endpoints.readyNodes());
        verified(servingNodes, service.key(), endpoints.servingNodes());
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
    readyNodes.keySet().retainAll(local);
    servingNodes.keySet().retainAll(local);
    pendingChecks.keySet().retainAll(Set.copyOf(checks));
    return checks.stream()
        .filter(check -> pendingChecks.putIfAbsent(check, nanos) == null)
        .toList();
  }

  /**
   * kube-proxy syncs each IP family on its own, up to a second apart, and answers for the family in
   * which it is asked.
   */
  private static List<String> hosts(
      Service service, SpeakerReport speaker, ClusterSnapshot snapshot) {
    String primary = speaker.lane().host();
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

  /** Forgets the verified nodes that are not among the current ones, and returns the others. */
  private Set<String> verified(
      Map<ServiceKey, Set<String>> known, ServiceKey service, Set<String> current) {
    Set<String> nodes =
        known.computeIfAbsent(service, key -> new HashSet<>(initialized ? Set.of() : current));
    nodes.retainAll(current);
    return nodes;
  }

  /** Handles the result of a check; returns false if the check has to be repeated. */
  public boolean answered(ProxyCheck check, boolean serves, long nanos) {
    Long since = pendingChecks.get(check);
    if (since == null) {
      return true;
    }
    if (!serves && nanos - since < PROXY_TIMEOUT.toNanos()) {
      return false;
    }
    markVerified(check);
    if (!serves) {
      // The Service's other checks that began no later have timed out too. Waiting for their next
      // results would briefly move the address away from their nodes.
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

  /** Removes the endpoints on nodes that are not verified yet, unless no others would remain. */
  public ClusterSnapshot withoutUnverified(ClusterSnapshot snapshot) {
    if (pendingChecks.isEmpty()) {
      return snapshot;
    }
    Map<ServiceKey, Endpoints> endpoints = new HashMap<>(snapshot.endpoints());
    for (ProxyCheck check : pendingChecks.keySet()) {
      endpoints.computeIfPresent(check.service(), (service, all) -> without(check, all));
    }
    endpoints.replaceAll(
        (service, left) -> left.servingNodes().isEmpty() ? snapshot.endpointsOf(service) : left);
    return snapshot.withEndpoints(endpoints);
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
    return new Endpoints(all.anyServing(), serving, ready, counts);
  }
}
