package io.herald.health.forwarding;

import io.herald.health.liveness.ForwardingResult;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SilentPath;
import io.herald.model.report.UnansweredPort;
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
 * Stores the results of this speaker's forwarding probes, and derives from them through which nodes
 * a Service has stopped answering. Not thread-safe.
 *
 * <p>Each {@link ProbeRoute}, one Service probed through one node, has its own {@link
 * ProbeHistory}. A route is <i>silent</i> while its probes go unanswered. That is a
 * <i>regression</i> if the route has answered before, or if real clients get no answer either. A
 * silence of the API server's Service is not a regression if the node forwards another Service of
 * the same IP family meanwhile, which is then a <i>witness</i>. A <i>reference</i> is another node
 * through which the same Service keeps answering, which shows that the Service itself works.
 */
final class Findings {

  /**
   * How long the probes of the API server's Service through a node must go unanswered before that
   * is reported. The report follows when the last of these probes has timed out, after {@link
   * ForwardingProber#TIMEOUT}.
   */
  private static final Duration NODE_SILENCE = Duration.ofMillis(800);

  /**
   * The number of probes of the API server's Service that must go unanswered in a row. It is lower
   * than for other Services, because two speakers must agree, and {@link FailureProof} asks for
   * more.
   */
  private static final int NODE_MISSES = 6;

  /**
   * How long the probes of any Service but the API server's must go unanswered or be refused before
   * that is reported. Moving the Service's address cuts its connections, so its pod first gets time
   * to recover from a stall.
   */
  private static final Duration SERVICE_SILENCE = Duration.ofSeconds(15);

  /**
   * How long the probes of a Service that has never answered through its owner must go unanswered
   * before that is reported. The delay gives the owner's kube-proxy time to load the Service's
   * rules.
   */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(30);

  /**
   * How long a node must have answered probes for a Service again before it counts as proof that
   * other, still silent nodes are broken. After an outage of the API server, each kube-proxy backs
   * off for up to a minute before it reads the server's endpoints again. So one healthy node may
   * answer long before another.
   */
  private static final Duration STAGGERED_RECOVERY = Duration.ofSeconds(90);

  /**
   * A node whose speaker is down passes the forwarding check only if a probe through it was
   * answered within this time.
   */
  private static final Duration RECENT = Duration.ofSeconds(10);

  /**
   * The number of misses in a row from which witnesses are probed on a route that keeps losing half
   * of its probes. Such a route counts as silent only after twice as many.
   */
  private static final int ERRATIC_MISSES = 6;

  private record NodeLink(String node, String link) {
    static NodeLink of(ProbeRoute route) {
      return new NodeLink(route.node(), route.path().link());
    }
  }

  private final Map<ProbeRoute, ProbeHistory> histories = new LinkedHashMap<>();

  /**
   * The interfaces of other nodes through which probes of the API server's Service have been
   * answered before. Unanswered probes count against a node only on these interfaces, because a
   * firewall may be dropping them on the others. An entry remains when its node reboots.
   */
  private final Set<NodeLink> answeredLinks = new HashSet<>();

  /**
   * When each path last forwarded a Service other than the API server's. It outlives the routes, so
   * that a user cannot withdraw a witness's answer by changing the Service.
   */
  private final Map<ProbePath, Long> forwardedAt = new HashMap<>();

  /** The routes that were needed as witnesses at the latest call of {@link #nextWitnesses}. */
  private Set<ProbeRoute> witnesses = Set.of();

  private Topology topology;

  Findings(Topology topology) {
    this.topology = topology;
  }

  /**
   * Recomputes which Services this speaker probes through which nodes, and drops the probe
   * histories that are no longer needed.
   */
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
    forwardedAt.keySet().removeIf(path -> !next.reports().containsKey(path.node()));
    answeredLinks.removeIf(link -> !next.reports().containsKey(link.node()));
    // Copy from the speakers' reports through which interfaces the API server's Service has
    // answered before. A speaker that has just begun to probe a node has no such history of its
    // own.
    next.findings()
        .filter(path -> path.reference().isPresent() && isApiServer(path.address()))
        .forEach(path -> answeredLinks.add(new NodeLink(path.node(), path.link())));
    routes.stream()
        .filter(route -> route.apiServer() && next.hasLostSpeaker(route.node()))
        .filter(route -> next.result(route.node()) == Result.WORKS)
        .forEach(route -> answeredLinks.add(NodeLink.of(route)));
    // Forget the earlier answers through an interface whose node reports that a firewall now drops
    // the probes while clients still get through. That report is lost when the node's speaker
    // restarts, and the unanswered probes would then count as a new failure.
    answeredLinks.removeIf(link -> next.filtersProbes(link.node(), link.link()));
  }

  private boolean isApiServer(IpAddress address) {
    return topology.apiServer().filter(target -> target.address().equals(address)).isPresent();
  }

  Stream<ProbeRoute> routes() {
    return histories.keySet().stream();
  }

  /**
   * Records the answer to a probe that was sent at {@code sentAt}.
   *
   * @param forwarded whether the answer shows that the probed node passed the probe on, rather than
   *     answering it itself
   * @param remote whether the answer comes from a pod on another node than the probed one
   * @param accepted whether the answer is a SYN-ACK rather than a reset
   */
  void answered(
      ProbeRoute route, long sentAt, boolean forwarded, boolean remote, boolean accepted) {
    if (histories.containsKey(route)) {
      histories.get(route).answered(sentAt, forwarded, remote);
      histories.get(route).recordAcceptance(sentAt, accepted);
      if (route.apiServer()) {
        answeredLinks.add(NodeLink.of(route));
      } else if (forwarded) {
        forwardedAt.merge(route.path(), sentAt, Findings::later);
      }
    }
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }

  void missed(ProbeRoute route, long sentAt) {
    if (histories.containsKey(route)) {
      histories.get(route).missed(sentAt);
    }
  }

  /**
   * Returns whether a route that is expected to answer has missed its latest probe, but has not
   * been silent for long enough to be reported. More probes are needed to tell packet loss from a
   * failure.
   */
  boolean isInDoubt(ProbeRoute route) {
    return histories.get(route).hasJustMissed() && shouldAnswer(route) && !isSilent(route);
  }

  /**
   * Returns whether to probe faster because probes of the API server's Service have begun to go
   * unanswered on this route. Faster probes show sooner whether the node has failed. They are
   * skipped for a route that keeps losing half of its probes while no other route answers steadily,
   * because a node fails only in comparison with a working one.
   */
  boolean deservesFastProbes(ProbeRoute route) {
    return route.apiServer()
        && isInDoubt(route)
        && (!histories.get(route).isErratic()
            || apiServerHistories().anyMatch(ProbeHistory::isSteady));
  }

  /**
   * Returns the routes whose answers could clear a node that seems to have failed, which is usually
   * none. Call this method at each tick. A route is returned only if it was needed at the last call
   * too, so that a single lost probe sends nothing to a tenant's pod.
   */
  List<ProbeRoute> nextWitnesses() {
    List<ProbeRoute> missing =
        routes()
            .filter(route -> route.apiServer() && histories.get(route).recentMisses() > 0)
            .filter(this::shouldAnswer)
            .toList();
    List<ProbeRoute> needed =
        routes().filter(route -> !route.apiServer() && isNeededAsWitness(route, missing)).toList();
    Set<ProbeRoute> before = witnesses;
    witnesses = Set.copyOf(needed);
    // Forget the results of an earlier suspicion, which say nothing about this one.
    needed.stream()
        .filter(route -> !route.isExamined() && !before.contains(route))
        .forEach(route -> histories.put(route, new ProbeHistory()));
    return needed.stream().filter(before::contains).toList();
  }

  /**
   * Returns whether an answer on this route could keep its node from failing a check.
   *
   * @param missing the routes of the API server's Service that have recently missed a probe
   */
  private boolean isNeededAsWitness(ProbeRoute route, List<ProbeRoute> missing) {
    // While a node's speaker is down, the loss of probes also decides how soon its kubelet fails.
    return topology.nodes().entry(route.node()).kubeletMissed()
        || missing.stream()
            .filter(route::hasSameLink)
            .anyMatch(
                apiServer ->
                    topology.hasLostSpeaker(route.node())
                        || lacksWitness(apiServer, route.path().family()));
  }

  /**
   * Returns whether the API server's Service is falling silent on a route, and no witness has
   * cleared the node for this IP family yet.
   */
  private boolean lacksWitness(ProbeRoute apiServer, IpFamily family) {
    ProbeHistory history = histories.get(apiServer);
    if (!history.isSilentFor(Duration.ZERO, history.isErratic() ? ERRATIC_MISSES : 1)) {
      return false;
    }
    Set<IpFamily> served = servedFamilies(apiServer);
    return !served.contains(family) && !served.contains(apiServer.address().family());
  }

  /**
   * Returns whether the API server's Service answers reliably through none of the nodes that this
   * speaker probes: each route has either never answered, or keeps losing half of its probes. The
   * forwarding check then has no working node to compare a failing one with.
   */
  boolean lacksReference() {
    return apiServerHistories().findAny().isPresent()
        && apiServerHistories()
            .allMatch(
                history ->
                    history.isErratic()
                        || (history.hasStoppedAnswering() && !history.wasEverAnswered()));
  }

  /**
   * Returns whether this node has an interface through which the API server's Service has stopped
   * answering on all routes. The probes bypass this node's firewall, so the interface passes
   * nothing.
   */
  boolean hasSilentLink() {
    return routes()
        .filter(ProbeRoute::apiServer)
        .collect(Collectors.groupingBy(route -> route.path().ownLink()))
        .values()
        .stream()
        .anyMatch(
            ofLink ->
                ofLink.stream()
                    .map(histories::get)
                    .allMatch(
                        history -> history.wasEverAnswered() && history.hasStoppedAnswering()));
  }

  private Stream<ProbeHistory> apiServerHistories() {
    return routes().filter(ProbeRoute::apiServer).map(histories::get);
  }

  /**
   * Returns whether unanswered probes on this route would count as a failure of the probed node.
   * The route must have answered before, because a firewall may otherwise be dropping the probes.
   * An examined Service has often not been probed before, so it is enough that its real clients get
   * no answer either. The node must be the one that announces that Service's address.
   */
  private boolean shouldAnswer(ProbeRoute route) {
    return switch (route.role()) {
      case API_SERVER -> answeredLinks.contains(NodeLink.of(route));
      case EXAMINED ->
          topology.announces(route.node(), route.address())
              && (histories.get(route).wasEverAnswered() || topology.failsClients(route));
      case WITNESS -> false;
    };
  }

  private boolean isSilent(ProbeRoute route) {
    ProbeHistory history = histories.get(route);
    Duration time = route.apiServer() ? NODE_SILENCE : SERVICE_SILENCE;
    // A route that keeps losing half of its probes often misses a few in a row by chance.
    return route.apiServer() && !history.isErratic()
        ? history.isSilentFor(time, NODE_MISSES)
        : history.isSilentFor(time);
  }

  /**
   * Returns the routes on which probes have stopped being answered, for this speaker's report to
   * the other speakers. The list is empty while all probes are answered.
   */
  List<SilentPath> silentPaths(long now) {
    return routes().flatMap(route -> finding(route, now).stream()).toList();
  }

  /**
   * Returns the Service ports whose pods have answered the probes only with resets for {@link
   * #SERVICE_SILENCE}, which raises the warning {@code WrongTargetPort}. If an address has an
   * owner, only the probes through that node count, because clients reach no other node.
   */
  List<ProbeTarget> refused() {
    return routes()
        .filter(route -> route.isExamined() && histories.get(route).isRefusedFor(SERVICE_SILENCE))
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

  /**
   * Returns the Service ports that have not answered any probe through the owners of their
   * addresses for {@link #FIRST_ANSWER}. A port is included only if the owner has forwarded this
   * speaker's other probes during that time, because otherwise a firewall may be dropping all
   * probes.
   */
  List<UnansweredPort> unanswered(long now) {
    return routes()
        .filter(route -> route.isExamined() && topology.announces(route.node(), route.address()))
        .filter(route -> !histories.get(route).wasEverAnswered())
        .filter(route -> histories.get(route).isSilentFor(FIRST_ANSWER) && forwardsOthers(route))
        .map(
            route ->
                new UnansweredPort(
                    route.node(),
                    route.path().link(),
                    route.address(),
                    route.port(),
                    reference(route, now)))
        .toList();
  }

  /**
   * Returns whether a node steadily forwards other probes on the same path as the route {@code
   * silent}, and thus from the same source address.
   */
  private boolean forwardsOthers(ProbeRoute silent) {
    long since = histories.get(silent).silentSince();
    return routes()
        .filter(route -> route.path().equals(silent.path()))
        .map(histories::get)
        .anyMatch(history -> history.isSteady() && history.wasForwardedAfter(since));
  }

  /**
   * Returns another node through which the port of the route {@code silent} answers. Another port
   * of a shared address proves nothing, because it belongs to another Service.
   */
  private Optional<String> reference(ProbeRoute silent, long now) {
    long since = histories.get(silent).silentSince();
    return references(silent.path().ownLink(), silent.address(), since, now)
        .filter(route -> route.port() == silent.port())
        .map(ProbeRoute::node)
        .findFirst();
  }

  private Optional<SilentPath> finding(ProbeRoute route, long now) {
    ProbeHistory history = histories.get(route);
    boolean expected = shouldAnswer(route);
    if (!(expected ? isSilent(route) : route.apiServer() && history.hasStoppedAnswering())) {
      return Optional.empty();
    }
    Set<IpFamily> served = expected && route.apiServer() ? servedFamilies(route) : Set.of();
    boolean regression = expected && !served.contains(route.address().family());
    Optional<String> reference = regression ? reference(route, now) : Optional.empty();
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
   * Returns the IP families in which a node has forwarded any other Service since the API server's
   * Service went silent on the route {@code silent}. In those families the node evidently still
   * works, so it keeps its addresses.
   *
   * <p>A single answer is enough for as long as the API server's Service stays silent. Otherwise a
   * user could make the node fail by stopping the pods of the Service that answered. If the API
   * server itself was down, only answers since its recovery count.
   */
  private Set<IpFamily> servedFamilies(ProbeRoute silent) {
    long begun = histories.get(silent).silentSince() + ForwardingProber.TIMEOUT.toNanos();
    long since =
        sameTarget(silent.path().ownLink(), silent.address())
            .flatMap(other -> histories.get(other).recoveryAfter(begun).stream())
            .reduce(begun, Findings::later);
    return forwardedAt.keySet().stream()
        .filter(path -> path.node().equals(silent.node()))
        .filter(path -> path.link().equals(silent.path().link()))
        .filter(path -> forwardedAt.get(path) - since > 0)
        .map(ProbePath::family)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the routes through live nodes on which the Service at {@code address} has answered
   * steadily since {@code silentSince}, when it went silent through another node. These routes show
   * that the Service works. They start at the same local interface {@code ownLink}, so they also
   * show that this interface works.
   */
  private Stream<ProbeRoute> references(
      String ownLink, IpAddress address, long silentSince, long now) {
    return sameTarget(ownLink, address)
        .filter(route -> topology.isUp(route.node()))
        .filter(route -> isReference(histories.get(route), silentSince, now));
  }

  /**
   * Returns the nodes through which the Service at {@code address} has answered this speaker
   * steadily since {@code since}. If another speaker reports that the Service is silent through
   * some node, these nodes show that the Service itself works.
   *
   * <p>Services other than the API server's are probed in turn, with long gaps. The other speaker's
   * report may therefore stem from a complete outage of the Service that this speaker missed. So a
   * node is left out just after such a gap ({@link ProbeHistory#hasJustResumed}), until the other
   * speaker has had time to probe again.
   */
  Stream<String> referencesForReport(String ownLink, IpAddress address, long since, long now) {
    return references(ownLink, address, since, now)
        .filter(route -> route.apiServer() || !histories.get(route).hasJustResumed(now))
        .map(ProbeRoute::node);
  }

  /**
   * Returns whether the probes in {@code history} prove that a Service itself works, although it
   * has been silent through another node since {@code silentSince}. They must have been answered
   * steadily since then. If the answers began or resumed only after that time, they count only
   * after {@link #STAGGERED_RECOVERY}, because both nodes may be recovering from the same outage.
   */
  private static boolean isReference(ProbeHistory history, long silentSince, long now) {
    return history.isSteady()
        && history.wasAnsweredAfter(silentSince + ForwardingProber.TIMEOUT.toNanos())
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

  /**
   * Returns which of a Service's pods answer through each probed node, such as only the node's
   * local ones. It covers the examined Services with {@code externalTrafficPolicy: Cluster}, and
   * lets the {@code doctor} command detect a broken pod network.
   */
  List<PodProbe> podProbes() {
    return routes()
        .filter(route -> route.isExamined() && topology.isForwardedByAll(route.address()))
        .flatMap(
            route ->
                histories.get(route).reach().stream()
                    .map(
                        reach ->
                            new PodProbe(route.node(), route.address().toString(), reach.label())))
        .toList();
  }

  /**
   * Returns the result of the forwarding check for each probed node whose speaker is down, by node
   * name. A running speaker decides about its own node instead.
   */
  Map<String, ForwardingResult> results(long now) {
    Map<String, ForwardingResult> results = new HashMap<>();
    routes()
        .filter(route -> topology.hasLostSpeaker(route.node()))
        .collect(Collectors.groupingBy(ProbeRoute::node))
        .forEach((node, routes) -> results.put(node, result(node, routes, now)));
    return results;
  }

  private ForwardingResult result(String node, List<ProbeRoute> routes, long now) {
    List<ProbeRoute> decisive =
        routes.stream()
            .filter(route -> route.apiServer() && shouldAnswer(route))
            .filter(route -> topology.result(node) != Result.UNKNOWN)
            .toList();
    if (!decisive.isEmpty() && decisive.stream().allMatch(route -> forwardsNothing(route, now))) {
      return ForwardingResult.FAILING;
    }
    if (decisive.stream().anyMatch(route -> histories.get(route).isLossy())
        && !awaitsWitnesses(routes)
        && !servesWithoutLoss(routes)) {
      return ForwardingResult.DEGRADED;
    }
    return routes.stream()
            .anyMatch(route -> histories.get(route).wasAnsweredAfter(now - RECENT.toNanos()))
        ? ForwardingResult.PASSING
        : ForwardingResult.UNKNOWN;
  }

  private boolean forwardsNothing(ProbeRoute route, long now) {
    return finding(route, now)
        .filter(path -> path.reference().isPresent() && path.servedFamilies().isEmpty())
        .isPresent();
  }

  /** Returns whether the node has witnesses, and none of their probes has a result yet. */
  private boolean awaitsWitnesses(List<ProbeRoute> routes) {
    List<ProbeRoute> services = routes.stream().filter(route -> !route.apiServer()).toList();
    return !services.isEmpty()
        && services.stream().map(histories::get).noneMatch(ProbeHistory::hasResult);
  }

  /**
   * Returns whether the node forwards the Services other than the API server's without recent loss.
   * At least one of them must have answered. If so, lost probes to the API server's Service concern
   * only the path to the API server, which clients do not use.
   */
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
