package io.herald.allocator.observation;

import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Endpoints;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks which nodes can receive the traffic of Services with {@code externalTrafficPolicy: Local}.
 * Until a node's kube-proxy knows about a new pod, which can take a second or more, the node drops
 * that traffic. So a node counts only once its kube-proxy is ready. Not thread-safe.
 */
public final class LocalTraffic {

  /** If a kube-proxy has not answered by then, the node has none or a firewall blocks it. */
  static final Duration PROXY_TIMEOUT = Duration.ofSeconds(3);

  /** A health check of a node's kube-proxy, at the Service's {@code healthCheckNodePort}. */
  public record ProxyCheck(ServiceKey service, String node, String host, int port) {}

  private final Map<ServiceKey, Set<String>> verifiedNodes = new HashMap<>();
  private final Map<ProxyCheck, Long> pendingChecks = new HashMap<>();
  private boolean initialized;

  /**
   * Updates the state from a snapshot and returns the new checks to run. Pods that are ready in the
   * first snapshot are assumed to be known to their kube-proxy.
   */
  public List<ProxyCheck> update(
      ClusterSnapshot now, Map<String, SpeakerReport> speakers, long nanos) {
    Set<ServiceKey> local = new HashSet<>();
    List<ProxyCheck> checks = new ArrayList<>();
    for (Service service : now.services().values()) {
      if (service.localTrafficOnly() && service.healthCheckNodePort() != 0) {
        Set<String> nodes = now.endpointsOf(service.key()).readyNodes();
        local.add(service.key());
        Set<String> known = verifiedNodes.computeIfAbsent(service.key(), key -> new HashSet<>());
        if (!initialized) {
          known.addAll(nodes);
        }
        for (String node : nodes) {
          SpeakerReport speaker = speakers.get(node);
          if (speaker != null && !known.contains(node)) {
            checks.add(
                new ProxyCheck(
                    service.key(), node, speaker.lane().host(), service.healthCheckNodePort()));
          }
        }
      }
    }
    initialized = true;
    verifiedNodes.keySet().retainAll(local);
    // A node stays verified while it has any serving pod, for example during a rollout.
    verifiedNodes.forEach(
        (service, nodes) -> nodes.retainAll(now.endpointsOf(service).servingNodes()));
    pendingChecks.keySet().retainAll(checks);
    return checks.stream().filter(each -> pendingChecks.putIfAbsent(each, nanos) == null).toList();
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
    verifiedNodes.computeIfAbsent(check.service(), key -> new HashSet<>()).add(check.node());
  }

  /** Removes the endpoints on nodes that are not verified yet, unless no others would remain. */
  public ClusterSnapshot withoutUnverified(ClusterSnapshot now) {
    if (pendingChecks.isEmpty()) {
      return now;
    }
    Map<ServiceKey, Endpoints> endpoints = new HashMap<>(now.endpoints());
    for (ProxyCheck check : pendingChecks.keySet()) {
      endpoints.computeIfPresent(check.service(), (service, all) -> without(check.node(), all));
    }
    endpoints.replaceAll(
        (service, left) -> left.servingNodes().isEmpty() ? now.endpointsOf(service) : left);
    return now.withEndpoints(endpoints);
  }

  private static Endpoints without(String node, Endpoints all) {
    SortedSet<String> serving = new TreeSet<>(all.servingNodes());
    SortedSet<String> ready = new TreeSet<>(all.readyNodes());
    serving.remove(node);
    ready.remove(node);
    Map<String, Integer> counts = new HashMap<>(all.podCounts());
    counts.put(node, 0);
    return new Endpoints(all.anyServing(), serving, ready, counts);
  }
}
