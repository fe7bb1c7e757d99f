package io.herald.datapath.connections.routing;

import io.herald.datapath.connections.routing.ObservedProbe.Stage;
import io.herald.model.net.IpAddress;
import io.herald.model.report.NodeRulesStatus.Path;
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
 * Decides whether traffic for spread addresses can reach this node, for each combination of
 * interface, IP family and port. It compares the {@link PathProbe} packets that were sent with
 * those that the kernel has recorded. A result changes only if a probe has arrived, or if {@link
 * #MIN_ROUNDS} probes within {@link ObservedProbe#LIFETIME} were all lost. It therefore stays the
 * same while no probes are sent.
 *
 * <p>The replies of pods also test the pod network. Their TTL distinguishes a pod on this node from
 * a pod on another node, and a {@link ReachHistory} classifies the recent results. Not thread-safe;
 * times are those of {@link System#nanoTime}.
 */
public final class PathVerifier {
  /**
   * How many times the probes for a port must have been sent without success before the port counts
   * as failed. Only attempts within {@link ObservedProbe#LIFETIME} count, because the kernel keeps
   * no older records.
   */
  private static final int MIN_ROUNDS = 3;

  /**
   * How long a probe may take to come back. A probe that was sent more recently does not count as
   * lost.
   */
  private static final Duration TRAVEL_TIME = Duration.ofMillis(400);

  private record Round(long at, Map<Path, List<PathProbe>> probes, List<PathProbe> pods) {}

  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Map<Path, PathResult> results = new HashMap<>();
  private final Map<LocalView.LinkFamily, PathProbe> replyProbes = new HashMap<>();
  private final Map<IpAddress, ReachHistory> podHistories = new HashMap<>();
  private Set<ObservedProbe> observedProbes = Set.of();

  /**
   * Returns the latest probe result for each combination of interface, IP family and port that has
   * one.
   */
  public Map<Path, PathResult> results() {
    return Map.copyOf(results);
  }

  /**
   * Returns whether this node's probes reach pods on other nodes, only local pods, or none, for
   * each spread address that has a result.
   */
  public Map<IpAddress, PodReach> pods() {
    Map<IpAddress, PodReach> pods = new HashMap<>();
    podHistories.forEach(
        (address, history) -> history.reach().ifPresent(reach -> pods.put(address, reach)));
    return pods;
  }

  /**
   * Discards the list of probes that were sent, but keeps the results. Call this method when the
   * nftables tables have been replaced: the kernel's records of those probes are gone, so they
   * would count as lost.
   */
  public void discardSentProbes() {
    rounds.clear();
  }

  /**
   * Discards the list of sent probes and all results. Call this method when the node has no working
   * rules for spread addresses.
   */
  public void reset() {
    rounds.clear();
    results.clear();
    podHistories.clear();
  }

  /** Returns the probes that the caller must send now, and records them as sent. */
  public List<PathProbe> startRound(PathProbePlan plan, long now) {
    rounds.add(new Round(now, plan.paths(), plan.pods()));
    replyProbes.keySet().retainAll(plan.replies().keySet());
    // Choose one Service for each interface and IP family, whose reply shows through which
    // interface this node routes replies. Any Service will do, so keep the last one if it has
    // answered, and try the next one otherwise.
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

  /**
   * Updates the results from the kernel's records of the probes that have arrived.
   *
   * @param seen the kernel's records, which were read at some time between {@code readAt} and
   *     {@code now}
   */
  public void evaluate(PathProbePlan plan, Set<ObservedProbe> seen, long readAt, long now) {
    rounds.removeIf(round -> now - round.at() >= ObservedProbe.LIFETIME.toNanos());
    countPodReplies(plan, seen);
    observedProbes = seen;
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

  /**
   * Records for each probed address whether a pod has answered the latest probe. The kernel lists a
   * reply for {@link ObservedProbe#LIFETIME}, so only a record that was absent at the previous
   * reading counts.
   */
  private void countPodReplies(PathProbePlan plan, Set<ObservedProbe> seen) {
    for (PathProbe probe : rounds.isEmpty() ? List.<PathProbe>of() : rounds.getLast().pods()) {
      Set<Stage> stages =
          seen.stream()
              .filter(
                  observed ->
                      observed.address().equals(probe.address())
                          && !observedProbes.contains(observed))
              .map(ObservedProbe::stage)
              .collect(Collectors.toSet());
      ReachHistory history = podHistories.getOrDefault(probe.address(), ReachHistory.EMPTY);
      if (stages.contains(Stage.LOCAL_POD) || stages.contains(Stage.REMOTE_POD)) {
        podHistories.put(probe.address(), history.withAnswer(stages.contains(Stage.REMOTE_POD)));
      } else {
        podHistories.put(probe.address(), history.withMiss());
      }
    }
    podHistories.keySet().retainAll(plan.pods().stream().map(PathProbe::address).toList());
  }

  private PathResult working(Path path, Predicate<Stage> reached) {
    Exit elsewhere = reached.test(Stage.HAS_ROUTE) ? Exit.OTHER_LINK : Exit.NONE;
    Exit route = reached.test(Stage.HAS_ROUTE_ON_LINK) ? Exit.SAME_LINK : elsewhere;
    // Determine through which interface this node's replies leave. Use a pod's real reply if there
    // was one, because policy routing can treat replies specially. Otherwise use a route lookup,
    // since a Service's pods or network policies can prevent one.
    Exit replies = exitOfReplies(new LocalView.LinkFamily(path.link(), path.family()));
    return new PathResult(
        Delivery.WORKS, reached.test(Stage.ACCEPTED), replies == Exit.NONE ? route : replies);
  }

  private Exit exitOfReplies(LocalView.LinkFamily path) {
    PathProbe probe = replyProbes.get(path);
    Predicate<Stage> reached =
        stage ->
            probe != null
                && observedProbes.stream()
                    .anyMatch(
                        seen -> seen.stage() == stage && seen.address().equals(probe.address()));
    if (reached.test(Stage.REPLIED_ELSEWHERE)) {
      return Exit.OTHER_LINK;
    }
    return reached.test(Stage.REPLIED_ON_LINK) ? Exit.SAME_LINK : Exit.NONE;
  }
}
