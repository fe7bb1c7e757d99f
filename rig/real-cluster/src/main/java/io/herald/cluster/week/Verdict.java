package io.herald.cluster.week;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Observation.Endpoint;
import io.herald.cluster.week.Observation.Probe;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule for a cluster in which nothing has failed: a connection ends only because its pod ends,
 * and then it ends promptly. A new connection fails only if the node port would fail too. Each
 * constant classifies one {@link Visit} as conforming to the rule, as an exception, or as a
 * violation.
 */
public enum Verdict {
  UNDISTURBED,
  POD_ENDED,
  /** The pod left its Service, so kube-proxy sent the UDP flow or session to another pod. */
  POD_LEFT,
  /**
   * The pod ended without closing the connection, and nothing could tell the client. That takes the
   * node rules, and another ready pod that answers with a reset.
   */
  POD_VANISHED,
  /**
   * Cilium sent the client to another pod by itself. It does that to a connection whose pod leaves
   * the Service, and to a session when another connection of the client loses its pod.
   */
  REROUTED_BY_CILIUM,

  NODE_PORT_FAILED_TOO,

  /** The first exception: the operator asked for a move of the kind that cuts connections. */
  MOVE_REQUESTED,
  /**
   * The second exception: the policy is {@code Local}, the announcing node has lost its last ready
   * pod, and the node rules do not preserve the connection when the address moves.
   */
  LAST_LOCAL_POD_LOST,
  /** The third exception: the Service has lost its address or its port. */
  PORT_LOST,

  /** A violation: the connection was disturbed while its pod was running. */
  CUT,
  /** A violation: the pod ended, and the client was not told promptly. */
  LEFT_WAITING,
  /** A violation: a new connection failed while a node port worked. */
  TURNED_AWAY;

  /**
   * How far apart a cause and its effect may be recorded. Watches lag, node ports are only sampled,
   * and Kubernetes gives the end of a container in whole seconds.
   */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private static final Duration PROMPTLY = Duration.ofSeconds(5);

  public boolean isViolation() {
    return this == CUT || this == LEFT_WAITING || this == TURNED_AWAY;
  }

  /** Returns one line for each group of similar violations. */
  public static List<String> violations(Observation seen) {
    record Group(ServicePort port, Kind kind, String pod, Ending ending, Verdict verdict) {}
    var groups =
        seen.visits().stream()
            .sorted(Comparator.comparing(Visit::asked))
            .collect(
                groupingBy(
                    each ->
                        new Group(
                            each.port(), each.kind(), each.pod(), each.ending(), of(each, seen)),
                    LinkedHashMap::new,
                    toList()));
    var lines = new ArrayList<String>();
    groups.forEach(
        (group, visits) -> {
          if (group.verdict().isViolation()) {
            lines.add(
                "%s: %d %ss%s: %s (%s), from %s to %s"
                    .formatted(
                        group.port(),
                        visits.size(),
                        words(group.kind()),
                        group.pod().isEmpty() ? "" : " to " + group.pod(),
                        words(group.verdict()),
                        words(group.ending()),
                        visits.get(0).asked().truncatedTo(ChronoUnit.MILLIS),
                        visits.get(visits.size() - 1).asked().truncatedTo(ChronoUnit.MILLIS)));
          }
        });
    return lines;
  }

  static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Judges one visit. */
  public static Verdict of(Visit visit, Observation seen) {
    if (visit.ending() == Ending.FINISHED) {
      return UNDISTURBED;
    }
    if (seen.lost().contains(visit.port())) {
      return PORT_LOST;
    }
    var endpoints =
        seen.endpoints().stream()
            .filter(endpoint -> endpoint.service().equals(visit.port().service()))
            .toList();
    if (visit.ending() == Ending.NOT_CONNECTED) {
      return racedWithAPodsEnd(visit, endpoints) || !aNodePortWorked(visit, seen.probes())
          ? NODE_PORT_FAILED_TOO
          : TURNED_AWAY;
    }
    var pod = endpoints.stream().filter(each -> each.pod().equals(visit.pod())).findFirst();
    var verdict = pod.map(own -> byItsPod(visit, own)).orElse(CUT);
    if (verdict == LEFT_WAITING && seen.vanished().contains(visit.pod())) {
      return afterItsPodVanished(visit, endpoints, seen);
    }
    if (!verdict.isViolation()) {
      return verdict;
    }
    return exception(visit, pod, endpoints, seen)
        .or(
            () ->
                pod.filter(own -> verdict == CUT && isCiliumsDoing(visit, own, seen))
                    .map(own -> REROUTED_BY_CILIUM))
        .orElse(verdict);
  }

  /**
   * Returns whether Cilium, and not a move, has disturbed the visit. For a session, the evidence is
   * a connection to the same port that continued meanwhile, because a move would have reset it.
   */
  private static boolean isCiliumsDoing(Visit visit, Endpoint own, Observation seen) {
    return seen.cilium()
        && switch (visit.kind()) {
          case CONNECTION -> explains(own.left(), visit);
          case FLOW -> false;
          case SESSION ->
              seen.visits().stream()
                  .filter(
                      other -> other.kind() == Kind.CONNECTION && other.port().equals(visit.port()))
                  .anyMatch(
                      other ->
                          other.begun().isBefore(visit.asked().minusSeconds(1))
                              && other.asked().isAfter(visit.asked().plusSeconds(1)));
        };
  }

  /** A reset counts as prompt if it comes before the client gives up. */
  private static Verdict afterItsPodVanished(
      Visit visit, List<Endpoint> endpoints, Observation seen) {
    if (visit.ending() != Ending.HUNG) {
      return POD_ENDED;
    }
    var due = visit.asked().plus(PROMPTLY);
    boolean replaced = endpoints.stream().anyMatch(each -> each.isReadyAt(due));
    return seen.nodeRules() && replaced ? LEFT_WAITING : POD_VANISHED;
  }

  private static Verdict byItsPod(Visit visit, Endpoint pod) {
    if (visit.ending() == Ending.CLOSED || explains(pod.ended(), visit)) {
      // Only TCP has a way to tell a client that its pod has ended.
      boolean late =
          visit.ending() == Ending.HUNG
              || visit.ended().minus(PROMPTLY).minus(MARGIN).isAfter(pod.ended());
      return late && visit.kind() == Kind.CONNECTION ? LEFT_WAITING : POD_ENDED;
    }
    return switch (visit.kind()) {
      case CONNECTION -> CUT;
      case FLOW -> explains(pod.left(), visit) ? POD_LEFT : CUT;
      case SESSION -> explains(pod.withdrawn(), visit) ? POD_LEFT : CUT;
    };
  }

  /**
   * Returns the exception that permits a disturbed visit, if there is one. None applies to a TCP
   * connection if the node rules are installed, because they must preserve it when the address
   * moves.
   */
  private static Optional<Verdict> exception(
      Visit visit, Optional<Endpoint> pod, List<Endpoint> endpoints, Observation seen) {
    if (seen.nodeRules() && visit.kind() == Kind.CONNECTION) {
      return Optional.empty();
    }
    if (seen.movedOnRequest().contains(visit.port().address())) {
      return Optional.of(MOVE_REQUESTED);
    }
    return pod.filter(own -> visit.port().policy() == Policy.Local)
        .filter(own -> nodeLostItsLastPod(visit, own, endpoints))
        .map(own -> LAST_LOCAL_POD_LOST);
  }

  /**
   * Returns whether the node of the client's pod lost its last ready pod before the visit was
   * disturbed. With policy {@code Local}, that node was also the one that announced the address.
   */
  private static boolean nodeLostItsLastPod(Visit visit, Endpoint own, List<Endpoint> endpoints) {
    var local = endpoints.stream().filter(each -> each.node().equals(own.node())).toList();
    return local.stream()
        .map(Endpoint::withdrawn)
        .filter(time -> !time.isBefore(own.withdrawn()) && explains(time, visit))
        .anyMatch(time -> local.stream().noneMatch(each -> each.isReadyAt(time)));
  }

  private static boolean explains(Instant cause, Visit visit) {
    return !cause.isAfter(visit.asked().plus(MARGIN));
  }

  /**
   * Returns whether a pod ended or left the Service at about the time of the visit. kube-proxy
   * keeps sending clients to such a pod until it learns of the change, and the probes of the node
   * port can miss that short interval.
   */
  private static boolean racedWithAPodsEnd(Visit visit, List<Endpoint> endpoints) {
    return endpoints.stream()
        .flatMap(endpoint -> Stream.of(endpoint.left(), endpoint.ended()))
        .anyMatch(time -> isNear(time, visit));
  }

  /**
   * Returns whether some node answered all probes of its node port around the time of the visit.
   * One node is enough, because with policy {@code Local} only the nodes with a pod answer.
   */
  private static boolean aNodePortWorked(Visit visit, List<Probe> probes) {
    return probes.stream()
        .filter(probe -> probe.port().equals(visit.port()) && isNear(probe.begun(), visit))
        .collect(groupingBy(Probe::node))
        .values()
        .stream()
        .anyMatch(ofNode -> ofNode.stream().allMatch(Probe::answered));
  }

  private static boolean isNear(Instant time, Visit visit) {
    return !time.isBefore(visit.begun().minus(MARGIN)) && explains(time, visit);
  }
}
