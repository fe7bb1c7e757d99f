package io.herald.placement.history;

import io.herald.model.net.IpAddress;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks the nodes whose kube-proxy is down. Such a node still forwards the addresses that its
 * kube-proxy had programmed, but cannot serve any new ones. Not thread-safe.
 */
final class KubeProxyOutages {

  /** An address that kube-proxy forwards to a Service, which is identified by its UID. */
  private record Rule(String service, IpAddress address) {}

  /**
   * For each node whose kube-proxy is down, the Service addresses that existed when the outage was
   * first seen. An entry is kept while the node's speaker restarts, since that does not update
   * kube-proxy's rules.
   */
  private final Map<String, Set<Rule>> rulesAtStart = new HashMap<>();

  /**
   * Returns the nodes whose kube-proxy is down, each with the addresses that it can still forward:
   * those that have belonged to the same Service since the outage was first seen. Returns no nodes
   * if no kube-proxy is healthy, since the cluster may not use kube-proxy at all.
   */
  Map<String, Set<IpAddress>> update(ClusterSnapshot snapshot, Collection<SpeakerReport> speakers) {
    Set<String> healthy = nodes(speakers, KubeProxy.HEALTHY::equals);
    rulesAtStart.keySet().retainAll(snapshot.nodes().keySet());
    rulesAtStart.keySet().removeAll(healthy);
    Map<String, Set<IpAddress>> outages = new HashMap<>();
    if (!healthy.isEmpty()) {
      for (String node : nodes(speakers, KubeProxy::isMissing)) {
        Set<Rule> rules = rulesAtStart.computeIfAbsent(node, unused -> rules(snapshot));
        // Drop the addresses that no longer belong to the same Service. The rules that kube-proxy
        // left for a deleted Service do not work for the next Service that gets its address.
        rules.retainAll(rules(snapshot));
        outages.put(
            node, rules.stream().map(Rule::address).collect(Collectors.toUnmodifiableSet()));
      }
    }
    return outages;
  }

  private static Set<String> nodes(Collection<SpeakerReport> speakers, Predicate<KubeProxy> state) {
    return speakers.stream()
        .filter(speaker -> state.test(speaker.checks().kubeProxy()))
        .map(SpeakerReport::node)
        .collect(Collectors.toSet());
  }

  private static Set<Rule> rules(ClusterSnapshot snapshot) {
    return snapshot.services().values().stream()
        .flatMap(
            service -> service.ingress().stream().map(address -> new Rule(service.uid(), address)))
        .collect(Collectors.toCollection(HashSet::new));
  }
}
