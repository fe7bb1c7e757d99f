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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the nodes whose service proxy is down. Such a node goes on forwarding with the rules that
 * its proxy wrote last. They count as outdated for a Service once that Service or its endpoints
 * have changed in any way. Not thread-safe; times are those of {@link System#nanoTime}.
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
   * How long rules may be outdated before their address moves at any cost. A proxy whose new image
   * has to be pulled is usually back within this time.
   */
  static final Duration OUTDATED_TIMEOUT = Duration.ofSeconds(60);

  /** An address that a proxy forwards to a Service, which is identified by its UID. */
  private record Rule(ServiceKey service, String uid, IpAddress address) {}

  /**
   * One outage of a node's proxy. It outlasts a restart of the node's speaker, since that does not
   * update the proxy's rules.
   *
   * @param rules the rules that the node may have, because they existed when the outage was noticed
   * @param outdatedSince the time since which the rules of each Service have counted as outdated
   */
  private record Outage(Set<Rule> rules, Map<ServiceKey, Long> outdatedSince) {}

  private final Map<String, Outage> outages = new HashMap<>();

  /** The time since which each node's proxy has not been known to be healthy. */
  private final Map<String, Long> unconfirmedSince = new HashMap<>();

  /** The time of each Service's last change. The first snapshot counts as a change of all. */
  private final Map<ServiceKey, Long> changedAt = new HashMap<>();

  private Optional<ClusterSnapshot> last = Optional.empty();

  /** Returns the state of the rules on each node whose proxy is down. */
  Map<String, FrozenRules> update(ClusterSnapshot snapshot, ServiceProxies proxies, long now) {
    recordChanges(snapshot, now);
    snapshot.nodes().keySet().forEach(node -> unconfirmedSince.putIfAbsent(node, now));
    unconfirmedSince.keySet().retainAll(snapshot.nodes().keySet());
    unconfirmedSince.keySet().removeAll(proxies.healthy());
    outages.keySet().retainAll(unconfirmedSince.keySet());
    if (proxies.healthy().isEmpty()) {
      // The waits start again when the first proxy recovers. Otherwise its node would get all
      // addresses, although the other proxies are about to recover too.
      outages.values().forEach(outage -> outage.outdatedSince().clear());
    }

    Map<String, FrozenRules> frozen = new HashMap<>();
    unconfirmedSince.forEach(
        (node, since) -> {
          if (proxies.down().containsKey(node)) {
            Set<Rule> rules = rules(snapshot);
            Outage outage =
                outages.computeIfAbsent(
                    node, unused -> new Outage(new HashSet<>(rules), new HashMap<>()));
            // The rules that a proxy has left for a deleted Service do not work for the next
            // Service that gets its address.
            outage.rules().retainAll(rules);
            outage.outdatedSince().keySet().retainAll(snapshot.services().keySet());
            frozen.put(node, judge(outage, rules, since - DETECTION_TIME.toNanos(), now));
          }
        });
    return frozen;
  }

  /** Sorts the rules of a proxy that has seen all changes before {@code syncedAt}. */
  private FrozenRules judge(Outage outage, Set<Rule> wanted, long syncedAt, long now) {
    Map<IpAddress, Long> outdatedFor = new HashMap<>();
    for (Rule rule : wanted) {
      if (changedAt.getOrDefault(rule.service(), now) - syncedAt >= 0) {
        outage.outdatedSince().putIfAbsent(rule.service(), now);
      }
      outdatedFor.merge(
          rule.address(),
          now - outage.outdatedSince().getOrDefault(rule.service(), now),
          Math::max);
    }

    outdatedFor
        .keySet()
        .retainAll(outage.rules().stream().map(Rule::address).collect(Collectors.toSet()));

    Set<IpAddress> current = new HashSet<>();
    Set<IpAddress> doubtful = new HashSet<>();
    outdatedFor.forEach(
        (address, nanos) -> {
          if (nanos < GRACE_PERIOD.toNanos()) {
            current.add(address);
          } else if (nanos < OUTDATED_TIMEOUT.toNanos()) {
            doubtful.add(address);
          }
        });
    return new FrozenRules(current, doubtful);
  }

  private void recordChanges(ClusterSnapshot snapshot, long now) {
    changedAt.keySet().retainAll(snapshot.services().keySet());
    for (Service service : snapshot.services().values()) {
      if (last.isEmpty() || hasChanged(service, last.get(), snapshot)) {
        changedAt.put(service.key(), now);
      }
    }
    last = Optional.of(snapshot);
  }

  private static boolean hasChanged(
      Service service, ClusterSnapshot before, ClusterSnapshot after) {
    Service old = before.services().get(service.key());
    return old == null
        || (!old.equals(service) && !proxiedFields(old).equals(proxiedFields(service)))
        || !before.endpointsOf(service.key()).equals(after.endpointsOf(service.key()));
  }

  /** Returns the fields from which a proxy writes its rules. Target ports are in the endpoints. */
  private static List<Object> proxiedFields(Service service) {
    return List.of(
        service.uid(),
        addresses(service),
        service.clusterIps(),
        service.exposure(),
        service.localTrafficOnly(),
        service.clientAffinity(),
        service.prefersSameNode());
  }

  private static List<IpAddress> addresses(Service service) {
    return Stream.concat(service.ingress().stream(), service.externalIps().stream()).toList();
  }

  private static Set<Rule> rules(ClusterSnapshot snapshot) {
    return snapshot.services().values().stream()
        .flatMap(
            service ->
                addresses(service).stream()
                    .map(address -> new Rule(service.key(), service.uid(), address)))
        .collect(Collectors.toSet());
  }
}
