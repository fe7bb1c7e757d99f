package io.herald.allocator.observation;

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

/** Tracks the nodes whose kube-proxy is down, so that their rules are frozen. Not thread-safe. */
final class KubeProxyOutages {

  /** An address of one Service, which is identified by its UID. */
  private record Rule(String service, IpAddress address) {}

  /** Kept while a node's speaker restarts, since that gives the node no new rules. */
  private final Map<String, Set<Rule>> rulesAtStart = new HashMap<>();

  /**
   * Returns these nodes, each with the addresses that have had the same Service since its outage
   * was first seen. There are none unless some kube-proxy is healthy, since the cluster may not use
   * kube-proxy.
   */
  Map<String, Set<IpAddress>> update(ClusterSnapshot snapshot, Collection<SpeakerReport> speakers) {
    Set<String> healthy = nodes(speakers, KubeProxy.HEALTHY::equals);
    rulesAtStart.keySet().retainAll(snapshot.nodes().keySet());
    rulesAtStart.keySet().removeAll(healthy);
    Map<String, Set<IpAddress>> outages = new HashMap<>();
    if (!healthy.isEmpty()) {
      for (String node : nodes(speakers, KubeProxy::isMissing)) {
        Set<Rule> rules = rulesAtStart.computeIfAbsent(node, unused -> rules(snapshot));
        // The rules of a deleted Service do not serve the next Service that gets its address.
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
