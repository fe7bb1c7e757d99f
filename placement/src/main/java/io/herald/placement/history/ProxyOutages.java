package io.herald.placement.history;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.report.ServiceProxies;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the nodes whose service proxy is down. Such a node goes on forwarding with the rules that
 * its proxy wrote last, so it serves an address only until one of that Service's pods stops being
 * ready. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class ProxyOutages {

  /**
   * How long the allocator may need to learn that a proxy has failed. A longer time would more
   * often move an address for a change that the proxy had still seen.
   */
  static final Duration DETECTION_TIME = Duration.ofSeconds(8);

  /**
   * How long a node may have outdated rules for an address before it no longer counts as serving
   * it. A proxy that only restarts usually catches up within this time, and a move can cut
   * connections.
   */
  static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  /** An address that a proxy forwards to a Service, which is identified by its UID. */
  private record Rule(String service, IpAddress address) {}

  private record Sample(long at, ClusterSnapshot snapshot) {}

  /**
   * One outage of a node's proxy. It outlasts a restart of the node's speaker, since that does not
   * update the proxy's rules.
   *
   * @param synced the state of the cluster from before the proxy failed, or the allocator's first
   *     one if it has started since
   * @param rules the rules that the node may have, because they existed when the outage was noticed
   * @param outdatedSince the time since which each address has differed from {@code synced}
   */
  private record Outage(
      ClusterSnapshot synced, Set<Rule> rules, Map<IpAddress, Long> outdatedSince) {}

  /** The snapshots of the last {@link #DETECTION_TIME} and one before it, the oldest first. */
  private final List<Sample> samples = new ArrayList<>();

  private final Map<String, Outage> outages = new HashMap<>();

  /** Returns the nodes whose proxy is down, each with the addresses that it still serves. */
  Map<String, Set<IpAddress>> update(ClusterSnapshot snapshot, ServiceProxies proxies, long now) {
    sample(snapshot, now);
    outages.keySet().retainAll(snapshot.nodes().keySet());
    outages.keySet().removeAll(proxies.healthy());
    Map<String, Set<IpAddress>> served = new HashMap<>();
    for (String node : proxies.down().keySet()) {
      Outage outage =
          outages.computeIfAbsent(
              node,
              unused -> new Outage(samples.get(0).snapshot(), rules(snapshot), new HashMap<>()));
      // The rules that a proxy has left for a deleted Service do not work for the next Service
      // that gets its address.
      outage.rules().retainAll(rules(snapshot));
      served.put(node, served(node, outage, snapshot, now));
    }
    return served;
  }

  private void sample(ClusterSnapshot snapshot, long now) {
    int last = samples.size() - 1;
    if (last >= 0 && now - samples.get(last).at() < SAMPLE_INTERVAL.toNanos()) {
      samples.set(last, new Sample(samples.get(last).at(), snapshot));
    } else {
      samples.add(new Sample(now, snapshot));
    }
    while (samples.size() > 1 && now - samples.get(1).at() >= DETECTION_TIME.toNanos()) {
      samples.remove(0);
    }
  }

  private static Set<IpAddress> served(
      String node, Outage outage, ClusterSnapshot snapshot, long now) {
    Set<IpAddress> outdated =
        snapshot.services().values().stream()
            .filter(service -> isOutdated(node, service, outage.synced(), snapshot))
            .flatMap(service -> addresses(service).stream())
            .collect(Collectors.toSet());
    outage.outdatedSince().keySet().retainAll(outdated);
    outdated.forEach(address -> outage.outdatedSince().putIfAbsent(address, now));
    return outage.rules().stream()
        .map(Rule::address)
        .filter(
            address ->
                now - outage.outdatedSince().getOrDefault(address, now) < GRACE_PERIOD.toNanos())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns whether the rules that a node wrote for {@code synced} fail some of the Service's
   * clients. They do if they lead to a pod that is no longer ready, or to no pod although one is
   * ready. A pod that has only been added gets no traffic from the node, which harms no client.
   */
  private static boolean isOutdated(
      String node, Service service, ClusterSnapshot synced, ClusterSnapshot snapshot) {
    Service old = synced.services().get(service.key());
    if (old == null
        || !old.uid().equals(service.uid())
        || !addresses(old).containsAll(addresses(service))) {
      return true;
    }
    Endpoints before = synced.endpointsOf(service.key());
    Endpoints after = snapshot.endpointsOf(service.key());
    if (before.equals(after)) {
      return false;
    }
    Set<IpAddress> known = pods(node, old, before);
    Set<IpAddress> ready = pods(node, old, after);
    return !ready.isEmpty() && (known.isEmpty() || !ready.containsAll(known));
  }

  /** Returns the ready pods to which the node sends the Service's external traffic. */
  private static Set<IpAddress> pods(String node, Service service, Endpoints endpoints) {
    return endpoints.readyPods().stream()
        .flatMap(ReadyPods::pods)
        .filter(pod -> !service.localTrafficOnly() || pod.node() == Hashes.name(node))
        .map(ReadyPods.Pod::address)
        .collect(Collectors.toSet());
  }

  private static List<IpAddress> addresses(Service service) {
    return Stream.concat(service.ingress().stream(), service.externalIps().stream()).toList();
  }

  private static Set<Rule> rules(ClusterSnapshot snapshot) {
    return snapshot.services().values().stream()
        .flatMap(
            service -> addresses(service).stream().map(address -> new Rule(service.uid(), address)))
        .collect(Collectors.toCollection(HashSet::new));
  }
}
