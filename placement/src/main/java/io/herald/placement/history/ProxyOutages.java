package io.herald.placement.history;

import io.herald.model.net.IpAddress;
import io.herald.model.report.ServiceProxies;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.FrozenRules;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the nodes whose service proxy is down. Such a node goes on forwarding with the rules that
 * its proxy wrote last. They count as outdated for a Service once that Service or its endpoints
 * have changed in any way, and as broken if it is certain that they make clients fail. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class ProxyOutages {

  /**
   * How long the allocator may need to learn that a proxy has failed. The proxy may have missed the
   * changes of that time too.
   */
  static final Duration DETECTION_TIME = Duration.ofSeconds(8);

  /**
   * How long outdated rules still count as correct. A proxy that only restarts usually catches up
   * within this time.
   */
  static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * How long a proxy must have been down before an address with broken rules moves at any cost. A
   * proxy whose new image has to be pulled is usually back within this time.
   */
  static final Duration DEAD_TIMEOUT = Duration.ofSeconds(60);

  /** An address that a proxy forwards to a Service, which is identified by its UID. */
  private record Rule(ServiceKey service, String uid, IpAddress address) {}

  /**
   * One outage of a node's proxy. It outlasts a restart of the node's speaker, since that does not
   * update the proxy's rules.
   *
   * @param syncedAt the time before which the proxy has seen all changes
   * @param written the rules of the Services that did not change between that time and the time
   *     when the outage was noticed. It is unknown which rules the proxy wrote for the others
   * @param terminated the pods of those Services that have begun to terminate since then
   * @param rules the rules that the node may have, because they existed when the outage was noticed
   * @param outdatedSince the time since which the rules of each Service have counted as outdated
   * @param brokenSince the time since which they have been broken without a pause
   */
  private record Outage(
      long syncedAt,
      Map<ServiceKey, ProxyRules> written,
      Map<ServiceKey, Set<IpAddress>> terminated,
      Set<Rule> rules,
      Map<ServiceKey, Long> outdatedSince,
      Map<ServiceKey, Long> brokenSince) {}

  private final Map<String, Outage> outages = new HashMap<>();

  /** The time since which each node's proxy has been down while another one was healthy. */
  private final Map<String, Long> downSince = new HashMap<>();

  /** The time since which each node's proxy has not been known to be healthy. */
  private final Map<String, Long> unconfirmedSince = new HashMap<>();

  /** The time of each Service's last change. The first snapshot counts as a change of all. */
  private final Map<ServiceKey, Long> changedAt = new HashMap<>();

  private ClusterSnapshot last = ClusterSnapshot.EMPTY;

  /** Returns the state of the rules on each node whose proxy is down. */
  Map<String, FrozenRules> update(ClusterSnapshot snapshot, ServiceProxies proxies, long now) {
    recordChanges(snapshot, now);
    snapshot.nodes().keySet().forEach(node -> unconfirmedSince.putIfAbsent(node, now));
    unconfirmedSince.keySet().retainAll(snapshot.nodes().keySet());
    unconfirmedSince.keySet().removeAll(proxies.healthy());
    outages.keySet().retainAll(unconfirmedSince.keySet());
    downSince.keySet().retainAll(unconfirmedSince.keySet());
    if (proxies.healthy().isEmpty()) {
      // The waits start again when the first proxy recovers. Otherwise its node would get all
      // addresses, although the other proxies are about to recover too.
      downSince.clear();
      for (Outage outage : outages.values()) {
        outage.outdatedSince().clear();
        outage.brokenSince().clear();
      }
    }

    Map<String, FrozenRules> frozen = new HashMap<>();
    unconfirmedSince.forEach(
        (node, since) -> {
          if (proxies.down().containsKey(node)) {
            Outage outage = outages.computeIfAbsent(node, unused -> begin(snapshot, since));
            frozen.put(node, judge(node, outage, snapshot, now));
          }
        });
    return frozen;
  }

  private Outage begin(ClusterSnapshot snapshot, long unconfirmedSince) {
    long syncedAt = unconfirmedSince - DETECTION_TIME.toNanos();
    return new Outage(
        syncedAt,
        snapshot.services().values().stream()
            .filter(service -> changedAt.getOrDefault(service.key(), syncedAt) - syncedAt < 0)
            .collect(Collectors.toMap(Service::key, service -> ProxyRules.of(service, snapshot))),
        new HashMap<>(),
        new HashSet<>(rules(snapshot)),
        new HashMap<>(),
        new HashMap<>());
  }

  private FrozenRules judge(String node, Outage outage, ClusterSnapshot snapshot, long now) {
    // The rules that a proxy has left for a deleted Service do not work for the next Service that
    // gets its address.
    outage.rules().retainAll(rules(snapshot));
    outage.outdatedSince().keySet().retainAll(snapshot.services().keySet());
    outage.brokenSince().keySet().retainAll(snapshot.services().keySet());
    Set<IpAddress> current = new HashSet<>();
    outage.rules().forEach(rule -> current.add(rule.address()));
    Set<IpAddress> doubtful = new HashSet<>(current);
    boolean dead = now - downSince.computeIfAbsent(node, unused -> now) >= DEAD_TIMEOUT.toNanos();
    Set<IpAddress> allocated = new HashSet<>();
    snapshot.services().values().forEach(service -> allocated.addAll(service.ingress()));
    for (Service service : snapshot.services().values()) {
      ServiceKey key = service.key();
      if (changedAt.getOrDefault(key, now) - outage.syncedAt() < 0) {
        continue;
      }
      if (now - outage.outdatedSince().computeIfAbsent(key, unused -> now)
          >= GRACE_PERIOD.toNanos()) {
        ProxyRules.ownAddresses(service, allocated).forEach(current::remove);
      }
      if (!failsClients(node, outage, ProxyRules.of(service, snapshot))) {
        outage.brokenSince().remove(key);
      } else if (now - outage.brokenSince().computeIfAbsent(key, unused -> now)
              >= GRACE_PERIOD.toNanos()
          && dead) {
        ProxyRules.ownAddresses(service, allocated).forEach(doubtful::remove);
      }
    }
    doubtful.removeAll(current);
    return new FrozenRules(current, doubtful);
  }

  private static boolean failsClients(String node, Outage outage, ProxyRules wanted) {
    ServiceKey key = wanted.service().key();
    ProxyRules written = outage.written().get(key);
    if (written == null) {
      return false;
    }
    Set<IpAddress> terminated = outage.terminated().computeIfAbsent(key, unused -> new HashSet<>());
    terminated.addAll(wanted.endpoints().terminatingPods());
    terminated.retainAll(written.pods(node));
    return written.failClients(wanted, node, terminated);
  }

  private void recordChanges(ClusterSnapshot snapshot, long now) {
    for (ServiceKey key : snapshot.changedServices(last)) {
      Service service = snapshot.services().get(key);
      Service old = last.services().get(key);
      if (service == null) {
        changedAt.remove(key);
      } else if (old == null
          || ProxyRules.of(old, last).differFrom(ProxyRules.of(service, snapshot))) {
        changedAt.put(key, now);
      }
    }
    last = snapshot;
  }

  private static Set<Rule> rules(ClusterSnapshot snapshot) {
    return snapshot.services().values().stream()
        .flatMap(
            service ->
                ProxyRules.addresses(service).stream()
                    .map(address -> new Rule(service.key(), service.uid(), address)))
        .collect(Collectors.toSet());
  }
}
