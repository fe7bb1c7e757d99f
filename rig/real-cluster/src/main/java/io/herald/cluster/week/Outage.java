package io.herald.cluster.week;

import static java.util.stream.Collectors.groupingBy;

import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Event.Type;
import io.herald.cluster.week.Observation.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/**
 * A violation of the rule for new connections: an address failed for more than a second, while the
 * node port of one node kept working.
 */
public record Outage(ServicePort port, String workingNode, Instant from, Instant until) {
  private static final Duration TOLERATED = Duration.ofSeconds(1);

  /** How long the proxies and the client's neighbor table may need to catch up with a change. */
  private static final Duration CATCHING_UP = Duration.ofSeconds(1);

  /** Returns the longest outage of each port that has one. */
  static List<Outage> longest(Observation seen) {
    return seen.probes().stream()
        .filter(probe -> !seen.lost().contains(probe.port()))
        .sorted(Comparator.comparing(Probe::begun))
        .collect(groupingBy(Probe::port))
        .values()
        .stream()
        .flatMap(
            probes -> all(probes, seen).stream().max(Comparator.comparing(Outage::length)).stream())
        .filter(outage -> outage.length().compareTo(TOLERATED) > 0)
        .sorted(Comparator.comparing(Outage::from))
        .toList();
  }

  private static List<Outage> all(List<Probe> probes, Observation seen) {
    var outages = new ArrayList<Outage>();
    var workingSince = new HashMap<String, Instant>();
    Optional<String> owner = Optional.empty();
    for (var probe : probes) {
      if (probe.answered()) {
        owner = probe.owner();
      }
      if (probe.answered()
          || moveMayWait(probe, owner, seen)
          || aReadyPodIsDeaf(probe, seen)
          || onlyOutdatedRulesWork(probe, seen)) {
        workingSince.clear();
        continue;
      }
      // A paused proxy can still send clients to a pod that has left the Service.
      var working =
          probe.workingNodes().stream()
              .filter(node -> !happens(Type.PROXY_PAUSED, Optional.of(node), probe, seen))
              .toList();
      workingSince.keySet().retainAll(working);
      for (var node : working) {
        var from = workingSince.computeIfAbsent(node, any -> probe.begun());
        outages.add(new Outage(probe.port(), node, from, probe.begun()));
      }
    }
    return outages;
  }

  private static boolean moveMayWait(Probe probe, Optional<String> owner, Observation seen) {
    return happens(Type.PROXY_PAUSED, owner, probe, seen)
        || (happens(Type.SILENT, owner, probe, seen) && moveEndsSessions(probe, seen));
  }

  /** The node rules keep only the TCP connections of an address. */
  private static boolean moveEndsSessions(Probe probe, Observation seen) {
    return !seen.nodeRules()
        || seen.probes().stream()
            .map(Probe::port)
            .anyMatch(
                port ->
                    port.address().equals(probe.port().address()) && port.traffic() != Traffic.TCP);
  }

  /**
   * Returns whether the owner's proxy may be sending every probe to a ready pod that cannot answer.
   * Policy {@code Local} and session affinity can tie it to a busy pod, and session affinity also
   * to a pod on a silent node. Another node can be tied to a working pod meanwhile.
   */
  private static boolean aReadyPodIsDeaf(Probe probe, Observation seen) {
    boolean affinity = probe.port().traffic() == Traffic.AFFINITY;
    return seen.endpointsOf(probe.port()).stream()
        .filter(
            pod -> pod.isReadyAt(probe.begun()) || pod.isReadyAt(probe.begun().minus(CATCHING_UP)))
        .anyMatch(
            pod ->
                happens(Type.BUSY, Optional.of(pod.pod()), probe, seen)
                    || (affinity && happens(Type.SILENT, Optional.of(pod.node()), probe, seen)));
  }

  /**
   * Returns whether Kubernetes has withdrawn all pods, which it can do to those of a healthy node
   * after an outage of the API server. A node port then works only until its proxy has reconnected.
   */
  private static boolean onlyOutdatedRulesWork(Probe probe, Observation seen) {
    return happens(Type.API_AWAY, Optional.empty(), probe, seen)
        && seen.endpointsOf(probe.port()).stream().noneMatch(pod -> pod.isReadyAt(probe.begun()));
  }

  /** An unknown subject matches every event of the type. */
  private static boolean happens(
      Type type, Optional<String> subject, Probe probe, Observation seen) {
    return seen.events().stream()
        .filter(event -> event.is(type, subject.orElse(event.subject())))
        .anyMatch(event -> event.overlaps(probe.begun(), probe.begun(), CATCHING_UP));
  }

  Duration length() {
    return Duration.between(from, until);
  }
}
