package io.herald.cluster.week;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Event.Type;
import io.herald.cluster.week.Observation.Endpoint;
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
 * The rule for open connections: a client breaks only if its twin at the node port breaks too. Each
 * constant classifies one {@link Visit} as conforming to the rule, as an exception, or as a
 * violation. {@link Outage} has the rule for new connections.
 */
public enum Verdict {
  UNDISTURBED,
  TWIN_BROKE_TOO,
  /** The client broke, and cannot be judged because no twin had reached its pod. */
  NO_TWIN,
  NOT_CONNECTED,

  /** An exception: the operator asked for a move of the kind that cuts connections. */
  MOVE_REQUESTED,
  /**
   * An exception: the policy is {@code Local}, the announcing node has lost its last ready pod, and
   * the node rules do not preserve the connection when the address moves.
   */
  LAST_LOCAL_POD_LOST,
  /** An exception: the Service has lost its address or its port. */
  PORT_LOST,
  /** A violation: the client broke, and its twin went on. */
  CUT,
  /** A violation: the pod ended, and the client was not told. */
  LEFT_WAITING;

  /** How long Herald may need to act on a change. */
  private static final Duration PROMPTLY = Duration.ofSeconds(5);

  /** How much later than Herald the test may learn of a change. */
  private static final Duration WATCH_LAG = Duration.ofSeconds(1);

  public boolean isViolation() {
    return this == CUT || this == LEFT_WAITING;
  }

  /** Returns one line for each group of similar violations, and for each {@link Outage}. */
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
                "%s: %d %ss to %s: %s (%s), from %s to %s"
                    .formatted(
                        group.port(),
                        visits.size(),
                        words(group.kind()),
                        group.pod(),
                        words(group.verdict()),
                        words(group.ending()),
                        rounded(visits.get(0).asked()),
                        rounded(visits.get(visits.size() - 1).asked())));
          }
        });
    for (var outage : Outage.longest(seen)) {
      lines.add(
          "%s: new clients failed for %d ms from %s, while the node port of %s worked"
              .formatted(
                  outage.port(),
                  outage.length().toMillis(),
                  rounded(outage.from()),
                  outage.workingNode()));
    }
    return lines;
  }

  private static Instant rounded(Instant time) {
    return time.truncatedTo(ChronoUnit.MILLIS);
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Judges one visit. */
  public static Verdict of(Visit visit, Observation seen) {
    if (visit.ending() == Ending.FINISHED) {
      return UNDISTURBED;
    }
    if (visit.ending() == Ending.NOT_CONNECTED) {
      return NOT_CONNECTED;
    }
    if (seen.lost().contains(visit.port())) {
      return PORT_LOST;
    }
    if (hangsOnAVanishedPod(visit, seen)) {
      return LEFT_WAITING;
    }
    var verdict = visit.twin().map(twin -> byTwin(visit, twin)).orElse(NO_TWIN);
    return verdict.isViolation() ? exception(visit, seen).orElse(verdict) : verdict;
  }

  private static Verdict byTwin(Visit visit, Ending twin) {
    if (twin == Ending.FINISHED) {
      return CUT;
    }
    return hangs(visit) && twin != Ending.HUNG ? LEFT_WAITING : TWIN_BROKE_TOO;
  }

  /** Only TCP has a way to tell a client that its pod has ended. */
  private static boolean hangs(Visit visit) {
    return visit.kind() == Kind.CONNECTION && visit.ending() == Ending.HUNG;
  }

  /**
   * Returns whether the node rules have failed to do better than the node port. They let another
   * ready pod reset the connections of a pod that has vanished. That takes the programs of all
   * nodes, so it is not required while one of them is silent or paused.
   */
  private static boolean hangsOnAVanishedPod(Visit visit, Observation seen) {
    var due = visit.asked().plus(PROMPTLY);
    return seen.nodeRules()
        && hangs(visit)
        && during(visit, seen, Type.VANISHED).anyMatch(event -> event.subject().equals(visit.pod()))
        && seen.endpointsOf(visit.port()).stream().anyMatch(each -> each.isReadyAt(due))
        && during(visit, seen, Type.SILENT, Type.PROXY_PAUSED, Type.PAUSED).findAny().isEmpty();
  }

  /**
   * Returns the exception that permits a disturbed visit, if there is one. None applies to a TCP
   * connection if the node rules are installed, because they must preserve it when the address
   * moves.
   */
  private static Optional<Verdict> exception(Visit visit, Observation seen) {
    if (seen.nodeRules() && visit.kind() == Kind.CONNECTION) {
      return Optional.empty();
    }
    if (during(visit, seen, Type.MOVE_REQUESTED)
        .anyMatch(event -> event.subject().equals(visit.port().address()))) {
      return Optional.of(MOVE_REQUESTED);
    }
    if (visit.port().policy() == Policy.Local && entryHadNoPod(visit, seen)) {
      return Optional.of(LAST_LOCAL_POD_LOST);
    }
    return Optional.empty();
  }

  /** Returns whether the client's entry node had no ready pod shortly before the client broke. */
  private static boolean entryHadNoPod(Visit visit, Observation seen) {
    var local =
        seen.endpointsOf(visit.port()).stream()
            .filter(each -> each.node().equals(visit.entry()))
            .toList();
    var from = visit.asked().minus(PROMPTLY);
    var until = visit.ended().plus(WATCH_LAG);
    return Stream.concat(Stream.of(from), local.stream().map(Endpoint::withdrawn))
        .filter(time -> !time.isBefore(from) && !time.isAfter(until))
        .anyMatch(time -> local.stream().noneMatch(each -> each.isReadyAt(time)));
  }

  /** Returns the events that lasted during the client's last request, or until shortly before. */
  private static Stream<Event> during(Visit visit, Observation seen, Type... types) {
    return seen.events().stream()
        .filter(event -> List.of(types).contains(event.type()))
        .filter(event -> event.overlaps(visit.asked(), visit.ended(), PROMPTLY));
  }
}
