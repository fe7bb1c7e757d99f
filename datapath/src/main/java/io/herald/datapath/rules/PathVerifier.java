package io.herald.datapath.rules;

import io.herald.datapath.rules.ObservedProbe.Stage;
import io.herald.model.net.IpAddress;
import io.herald.model.report.DataPathStatus.Path;
import io.herald.model.report.PathResult;
import io.herald.model.report.PathResult.Delivery;
import io.herald.model.report.PathResult.Exit;
import io.herald.model.report.PodReach;
import io.herald.model.report.ReachHistory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Draws the result of each path from the probes that were sent and the kernel's sightings. A result
 * changes only on evidence: a probe that arrived, or several that should have. Not thread-safe;
 * times are those of {@link System#nanoTime}.
 */
public final class PathVerifier {
  /** A path fails if this many rounds of probes within a sighting's lifetime left no sighting. */
  private static final int MIN_ROUNDS = 3;

  /** A probe that is younger may still be on its way. */
  private static final Duration TRAVEL_TIME = Duration.ofMillis(400);

  private record Round(long at, Map<Path, List<PathProbe>> probes, List<PathProbe> pods) {}

  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Map<Path, PathResult> results = new HashMap<>();
  private final Map<LocalView.Path, PathProbe> replyProbes = new HashMap<>();
  private final Map<IpAddress, ReachHistory> podHistories = new HashMap<>();
  private Set<ObservedProbe> sightings = Set.of();

  /** The results so far. */
  public Map<Path, PathResult> results() {
    return Map.copyOf(results);
  }

  /** Which pods answer, for each address with a result. */
  public Map<IpAddress, PodReach> pods() {
    Map<IpAddress, PodReach> pods = new HashMap<>();
    podHistories.forEach(
        (address, history) -> history.reach().ifPresent(reach -> pods.put(address, reach)));
    return pods;
  }

  /** Forgets the probes that were sent, because the set of their sightings was replaced. */
  public void forgetProbes() {
    rounds.clear();
  }

  /** Forgets everything, because the node has no rules. */
  public void reset() {
    rounds.clear();
    results.clear();
    podHistories.clear();
  }

  /** Begins a round, and returns the probes to send. */
  public List<PathProbe> startRound(PathProbePlan plan, long now) {
    rounds.add(new Round(now, plan.paths(), plan.pods()));
    replyProbes.keySet().retainAll(plan.replies().keySet());
    // Any Service's reply shows the node's routing, so one that answers is kept.
    plan.replies()
        .forEach(
            (path, candidates) -> {
              int last = candidates.indexOf(replyProbes.get(path));
              boolean answered = last >= 0 && exitOfReplies(path) != Exit.NONE;
              replyProbes.put(
                  path, candidates.get(answered ? last : (last + 1) % candidates.size()));
            });
    List<PathProbe> probes = new ArrayList<>(replyProbes.values());
    plan.pods().stream().filter(probe -> !replyProbes.containsValue(probe)).forEach(probes::add);
    plan.paths().values().forEach(probes::addAll);
    return probes;
  }

  /** Takes the kernel's sightings, which were read between {@code readAt} and {@code now}. */
  public void evaluate(PathProbePlan plan, Set<ObservedProbe> seen, long readAt, long now) {
    rounds.removeIf(round -> now - round.at() >= ObservedProbe.LIFETIME.toNanos());
    countPodReplies(plan, seen);
    sightings = seen;
    results.keySet().retainAll(plan.paths().keySet());
    for (Path path : plan.paths().keySet()) {
      List<List<PathProbe>> sent =
          rounds.stream()
              .filter(round -> readAt - round.at() >= TRAVEL_TIME.toNanos())
              .map(round -> round.probes().getOrDefault(path, List.of()))
              .filter(probes -> !probes.isEmpty())
              .toList();
      Set<IpAddress> addresses =
          sent.stream().map(probes -> probes.get(0).address()).collect(Collectors.toSet());
      Predicate<Stage> reached =
          stage ->
              addresses.stream()
                  .anyMatch(
                      address -> seen.contains(new ObservedProbe(address, path.port(), stage)));
      if (reached.test(Stage.SEARCHED) && reached.test(Stage.ARRIVED)) {
        results.put(path, working(path, reached));
      } else if (sent.size() >= MIN_ROUNDS) {
        results.put(
            path,
            PathResult.failed(
                reached.test(Stage.ARRIVED) ? Delivery.SEARCH_BLOCKED : Delivery.LOST));
      }
    }
  }

  /** A sighting that was not there at the last reading is the reply to the last round. */
  private void countPodReplies(PathProbePlan plan, Set<ObservedProbe> seen) {
    for (PathProbe probe : rounds.isEmpty() ? List.<PathProbe>of() : rounds.getLast().pods()) {
      Set<Stage> stages =
          seen.stream()
              .filter(
                  sighting ->
                      sighting.address().equals(probe.address()) && !sightings.contains(sighting))
              .map(ObservedProbe::stage)
              .collect(Collectors.toSet());
      ReachHistory history =
          podHistories.computeIfAbsent(probe.address(), unused -> new ReachHistory());
      if (stages.contains(Stage.LOCAL_POD) || stages.contains(Stage.REMOTE_POD)) {
        history.answered(stages.contains(Stage.REMOTE_POD));
      } else {
        history.missed();
      }
    }
    podHistories.keySet().retainAll(plan.pods().stream().map(PathProbe::address).toList());
  }

  private PathResult working(Path path, Predicate<Stage> reached) {
    Exit elsewhere = reached.test(Stage.HAS_ROUTE) ? Exit.OTHER_LINK : Exit.NONE;
    Exit route = reached.test(Stage.HAS_ROUTE_ON_LINK) ? Exit.SAME_LINK : elsewhere;
    // Policy routing can treat replies differently. A Service's pods and policies can suppress
    // them.
    Exit replies = exitOfReplies(new LocalView.Path(path.link(), path.family()));
    return new PathResult(
        Delivery.WORKS, reached.test(Stage.ACCEPTED), replies == Exit.NONE ? route : replies);
  }

  private Exit exitOfReplies(LocalView.Path path) {
    PathProbe probe = replyProbes.get(path);
    Predicate<Stage> reached =
        stage ->
            probe != null
                && sightings.stream()
                    .anyMatch(
                        seen -> seen.stage() == stage && seen.address().equals(probe.address()));
    if (reached.test(Stage.REPLIED_ELSEWHERE)) {
      return Exit.OTHER_LINK;
    }
    return reached.test(Stage.REPLIED_ON_LINK) ? Exit.SAME_LINK : Exit.NONE;
  }
}
