package io.herald.health.forwarding;

import io.herald.health.liveness.Forwarding;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SilentPath;
import io.herald.model.state.StateDocument.PodProbe;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The history of this speaker's probes, and what it says about the probed nodes. Not thread-safe.
 */
final class Findings {

  /** With the last probe's timeout, this makes two seconds without an answer. */
  private static final Duration NODE_SILENCE = Duration.ofMillis(1500);

  /** A move cuts the Service's connections, so its pod gets time to recover from a stall. */
  private static final Duration SERVICE_SILENCE = Duration.ofSeconds(15);

  /**
   * After an outage of the API server, each kube-proxy backs off for up to a minute before it
   * learns the server's endpoints again. So one node may answer long before another.
   */
  private static final Duration STAGGERED_RECOVERY = Duration.ofSeconds(90);

  /** An older answer says nothing about the present. */
  private static final Duration RECENT = Duration.ofSeconds(10);

  private record NodeLink(String node, String link) {
    static NodeLink of(ProbeRoute route) {
      return new NodeLink(route.node(), route.path().link());
    }
  }

  private final Map<ProbeRoute, ProbeHistory> histories = new LinkedHashMap<>();

  /** Where the API server's Service has answered before. This outlasts a reboot of that node. */
  private final Set<NodeLink> proven = new HashSet<>();

  private Topology topology;

  Findings(Topology topology) {
    this.topology = topology;
  }

  /** Sets the current nodes, targets and reports. */
  void update(Topology next) {
    List<ProbeRoute> routes = next.routes();
    histories.keySet().retainAll(Set.copyOf(routes));
    for (ProbeRoute route : routes) {
      ProbeHistory history = histories.computeIfAbsent(route, unused -> new ProbeHistory());
      if (next.announces(route.node(), route.address())
          && !topology.announces(route.node(), route.address())) {
        history.restartSilence();
      }
    }
    topology = next;
    proven.removeIf(link -> !next.reports().containsKey(link.node()));
    // A speaker that has just begun to probe a node has no history, so it relies on the others'.
    next.findings()
        .filter(path -> path.reference().isPresent() && isApiServer(path.address()))
        .forEach(path -> proven.add(new NodeLink(path.node(), path.link())));
    routes.stream()
        .filter(route -> route.apiServer() && next.hasLostSpeaker(route.node()))
        .filter(route -> next.result(route.node()) == Result.WORKS)
        .forEach(route -> proven.add(NodeLink.of(route)));
  }

  private boolean isApiServer(IpAddress address) {
    return topology.apiServer().filter(target -> target.address().equals(address)).isPresent();
  }

  Stream<ProbeRoute> routes() {
    return histories.keySet().stream();
  }

  /** Records an answer; {@code forwarded} is whether the probed node provably passed it on. */
  void answered(
      ProbeRoute route, long sentAt, boolean forwarded, boolean remote, boolean accepted) {
    if (histories.containsKey(route)) {
      histories.get(route).answered(sentAt, forwarded, remote);
      histories.get(route).recordAcceptance(sentAt, accepted);
      if (route.apiServer()) {
        proven.add(NodeLink.of(route));
      }
    }
  }

  void missed(ProbeRoute route, long sentAt) {
    if (histories.containsKey(route)) {
      histories.get(route).missed(sentAt);
    }
  }

  /** Whether the route has begun to miss probes, and more are needed to tell why. */
  boolean isInDoubt(ProbeRoute route) {
    return histories.get(route).hasJustMissed() && shouldAnswer(route) && !isSilent(route);
  }

  /** Whether faster probes could lead to a verdict, which needs a steady route as a reference. */
  boolean deservesFastProbes(ProbeRoute route) {
    return route.apiServer()
        && isInDoubt(route)
        && (!histories.get(route).isErratic()
            || apiServerHistories().anyMatch(ProbeHistory::isSteady));
  }

  /** Whether none of the probed nodes answers well enough to be a reference for another node. */
  boolean lacksReference() {
    return apiServerHistories().findAny().isPresent()
        && apiServerHistories()
            .allMatch(
                history ->
                    history.isErratic()
                        || (history.hasStoppedAnswering() && !history.wasEverAnswered()));
  }

  private Stream<ProbeHistory> apiServerHistories() {
    return routes().filter(ProbeRoute::apiServer).map(histories::get);
  }

  /** A route that never answered may be filtered. A Service matters only where it is announced. */
  private boolean shouldAnswer(ProbeRoute route) {
    return route.apiServer()
        ? proven.contains(NodeLink.of(route))
        : histories.get(route).wasEverAnswered()
            && topology.announces(route.node(), route.address());
  }

  private boolean isSilent(ProbeRoute route) {
    return histories.get(route).isSilentFor(route.apiServer() ? NODE_SILENCE : SERVICE_SILENCE);
  }

  // ---- for this speaker's report

  /** The findings about other nodes. There are none while all is well. */
  List<SilentPath> silentPaths(long now) {
    return routes().flatMap(route -> finding(route, now).stream()).toList();
  }

  /**
   * Returns the ports whose pods keep refusing the probes. If an address has an owner, only the
   * probes through that node count, because clients reach no other.
   */
  List<ProbeTarget> refused() {
    return routes()
        .filter(route -> !route.apiServer() && histories.get(route).isRefusedFor(SERVICE_SILENCE))
        .filter(
            route ->
                topology.announces(route.node(), route.address())
                    || topology
                        .plan()
                        .assignment(route.address())
                        .flatMap(Assignment::owner)
                        .isEmpty())
        .map(route -> new ProbeTarget(route.address(), route.port(), Set.of()))
        .distinct()
        .toList();
  }

  private Optional<SilentPath> finding(ProbeRoute route, long now) {
    ProbeHistory history = histories.get(route);
    boolean expected = shouldAnswer(route);
    if (!(expected ? isSilent(route) : route.apiServer() && history.hasStoppedAnswering())) {
      return Optional.empty();
    }
    Set<IpFamily> served = expected && route.apiServer() ? servedFamilies(route) : Set.of();
    boolean regression = expected && !served.contains(route.address().family());
    Optional<String> reference =
        regression
            ? references(route.path().ownLink(), route.address(), history.silentSince(), now)
                .map(ProbeRoute::node)
                .findFirst()
            : Optional.empty();
    return Optional.of(
        new SilentPath(
            route.node(),
            route.path().link(),
            route.address(),
            regression,
            reference,
            regression ? served : Set.of()));
  }

  /**
   * The IP families in which the node has forwarded a Service during the route's silence. One
   * answer is enough for good, or a tenant could fail the node later by no longer answering.
   * Answers during an outage of the API server do not count beyond it.
   */
  private Set<IpFamily> servedFamilies(ProbeRoute silent) {
    long begun = histories.get(silent).silentSince() + Prober.TIMEOUT.toNanos();
    long since =
        sameTarget(silent.path().ownLink(), silent.address())
            .flatMap(other -> histories.get(other).recoveryAfter(begun).stream())
            .reduce(begun, (one, other) -> one - other > 0 ? one : other);
    return routes()
        .filter(route -> !route.apiServer() && route.hasSameLink(silent))
        .filter(route -> histories.get(route).wasForwardedAfter(since))
        .map(route -> route.address().family())
        .collect(Collectors.toSet());
  }

  /**
   * The nodes through which a target has answered steadily during a silence elsewhere. They are
   * probed from the same interface, so they also prove that this end works.
   */
  private Stream<ProbeRoute> references(
      String ownLink, IpAddress address, long silentSince, long now) {
    return sameTarget(ownLink, address)
        .filter(route -> topology.isUp(route.node()))
        .filter(route -> isReference(histories.get(route), silentSince, now));
  }

  /**
   * The references for a silence that another speaker reports. The two speakers probe a tenant's
   * Service at different times, so this one may have missed an outage on all nodes. Its answers
   * then count only after the other speaker has had time to probe the Service again.
   */
  Stream<String> referencesForReport(String ownLink, IpAddress address, long since, long now) {
    return references(ownLink, address, since, now)
        .filter(route -> route.apiServer() || !histories.get(route).hasJustResumed(now))
        .map(ProbeRoute::node);
  }

  /** A route that began to answer only during the silence may have shared its cause. */
  private static boolean isReference(ProbeHistory history, long silentSince, long now) {
    return history.isSteady()
        && history.wasAnsweredAfter(silentSince + Prober.TIMEOUT.toNanos())
        && history
            .recoveryAfter(silentSince)
            .or(() -> history.firstAnswerAfter(silentSince + NODE_SILENCE.toNanos()))
            .filter(at -> now - at < STAGGERED_RECOVERY.toNanos())
            .isEmpty();
  }

  private Stream<ProbeRoute> sameTarget(String ownLink, IpAddress address) {
    return routes()
        .filter(route -> route.address().equals(address) && route.path().ownLink().equals(ownLink));
  }

  // ---- for the commands

  /** Which pods answer through each probed node, for the Services with policy Cluster. */
  List<PodProbe> podProbes() {
    return routes()
        .filter(route -> !route.apiServer() && topology.isForwardedByAll(route.address()))
        .flatMap(
            route ->
                histories.get(route).reach().stream()
                    .map(
                        reach ->
                            new PodProbe(route.node(), route.address().toString(), reach.label())))
        .toList();
  }

  // ---- for nodes whose speaker is down

  /** The result for each probed node that has no speaker to give a verdict. */
  Map<String, Forwarding> results(long now) {
    Map<String, Forwarding> results = new HashMap<>();
    routes()
        .filter(route -> topology.hasLostSpeaker(route.node()))
        .collect(Collectors.groupingBy(ProbeRoute::node))
        .forEach((node, routes) -> results.put(node, result(node, routes, now)));
    return results;
  }

  private Forwarding result(String node, List<ProbeRoute> routes, long now) {
    List<ProbeRoute> decisive =
        routes.stream()
            .filter(route -> route.apiServer() && shouldAnswer(route))
            .filter(route -> topology.result(node) != Result.UNKNOWN)
            .toList();
    if (!decisive.isEmpty() && decisive.stream().allMatch(route -> forwardsNothing(route, now))) {
      return Forwarding.FAILING;
    }
    if (decisive.stream().anyMatch(route -> histories.get(route).isLossy())
        && !servesWithoutLoss(routes)) {
      return Forwarding.DEGRADED;
    }
    return routes.stream()
            .anyMatch(route -> histories.get(route).wasAnsweredAfter(now - RECENT.toNanos()))
        ? Forwarding.PASSING
        : Forwarding.UNKNOWN;
  }

  private boolean forwardsNothing(ProbeRoute route, long now) {
    return finding(route, now)
        .filter(path -> path.reference().isPresent() && path.servedFamilies().isEmpty())
        .isPresent();
  }

  /** If so, only the way to the API server is at fault, which clients do not notice. */
  private boolean servesWithoutLoss(List<ProbeRoute> routes) {
    List<ProbeHistory> services =
        routes.stream()
            .filter(route -> !route.apiServer())
            .map(histories::get)
            .filter(ProbeHistory::wasEverAnswered)
            .toList();
    return !services.isEmpty()
        && services.stream().allMatch(history -> history.recentMisses() == 0);
  }
}
