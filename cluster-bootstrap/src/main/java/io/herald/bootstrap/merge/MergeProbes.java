package io.herald.bootstrap.merge;

import io.herald.bootstrap.merge.Membership.Entry;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Decides which speakers {@link ClusterMerge} asks to describe their cluster in each of its
 * periodic rounds. It also counts the verdicts of {@link MergeRule} on their answers, so that this
 * speaker changes clusters only after the same verdict in consecutive rounds. It does no I/O.
 */
public final class MergeProbes {
  /**
   * A speaker outside this cluster is no longer asked for its cluster summary once more than this
   * many consecutive requests have failed. Discovery adds it again if it still exists.
   */
  private static final int MAX_FAILURES = 30;

  /**
   * The most speakers outside this cluster that are asked in one round. Any member can describe its
   * cluster, so more requests would only add load.
   */
  static final int MAX_FOREIGN_PER_ROUND = 3;

  private static final int ROUNDS_TO_REJOIN = 2;

  /**
   * The number of consecutive rounds with the verdict {@link Verdict#REJOIN_LATER} after which this
   * speaker joins another cluster. That cluster is larger only because it still lists members that
   * have moved to this one. The rounds beyond {@link #ROUNDS_TO_REJOIN} give it time to find those
   * members and remove them.
   */
  private static final int ROUNDS_TO_REJOIN_LATER = 4;

  /**
   * The results of the recent requests for one speaker's cluster summary.
   *
   * @param verdict the verdict on its latest answer
   * @param rejoins the number of consecutive answers whose verdict was to join the cluster {@code
   *     identity}
   * @param failures the number of consecutive requests without an answer
   */
  private record History(Verdict verdict, Optional<UUID> identity, int rejoins, int failures) {
    static final History NONE = new History(Verdict.SAME, Optional.empty(), 0, 0);
  }

  /**
   * What follows from one speaker's answer to a request for its cluster summary.
   *
   * @param changed whether the verdict differs from that on the same speaker's previous answer
   * @param rejoinNow whether enough consecutive verdicts were to join that speaker's cluster, so
   *     that this speaker must do so now
   */
  public record Outcome(Verdict verdict, boolean changed, boolean rejoinNow) {}

  private final ClusterView view;
  private final Map<String, History> histories = new HashMap<>();
  private final Set<String> foreignQueue = new LinkedHashSet<>();
  private Set<String> members = Set.of();
  private Set<String> behindOnGossip = Set.of();
  private int turn;

  public MergeProbes(ClusterView view) {
    this.view = view;
  }

  /**
   * Publishes this speaker's membership in the {@link ClusterView}, and adds the hosts of removed
   * members to those that are probed. Call this whenever the membership changes.
   */
  public void update(Membership own) {
    view.own(own.summary());
    view.updateIdentity(own.identity());
    Set<String> present = own.hosts();
    // Probe the hosts that are no longer members. Their speakers may be alive in another cluster,
    // behind a partition that will heal.
    members.stream().filter(host -> !present.contains(host)).forEach(view::addForeignHost);
    members = present;
  }

  /**
   * Returns the hosts to ask for their cluster summary next. There are three groups:
   *
   * <ul>
   *   <li>Up to {@link #MAX_FOREIGN_PER_ROUND} of the known speakers outside this cluster.
   *       Successive rounds rotate through them.
   *   <li>Every host whose last answer was a reason to join its cluster, because that verdict must
   *       be repeated before this speaker acts on it.
   *   <li>One of the members that may have removed this speaker. Successive rounds rotate through
   *       these too.
   * </ul>
   */
  public Set<String> nextRound(Membership own) {
    if (!own.hasJoined()) {
      return Set.of();
    }
    List<String> suspects = suspects(own);
    Set<String> healthy = new HashSet<>(own.hosts());
    suspects.forEach(healthy::remove);
    healthy.add(Membership.normalize(own.self().host()));
    healthy.forEach(view::removeForeignHost);
    Set<String> foreign = view.foreignHosts();
    histories.keySet().removeIf(host -> !foreign.contains(host) && !suspects.contains(host));
    Set<String> hosts = nextForeign(foreign);
    histories.forEach(
        (host, history) -> {
          if (history.rejoins() > 0) {
            hosts.add(host);
          }
        });
    if (!suspects.isEmpty()) {
      hosts.add(suspects.get(Math.floorMod(turn++, suspects.size())));
    }
    return hosts;
  }

  /** Returns the speakers outside this cluster that have waited longest for a request. */
  private Set<String> nextForeign(Set<String> foreign) {
    foreignQueue.retainAll(foreign);
    foreignQueue.addAll(new TreeSet<>(foreign));
    List<String> next = foreignQueue.stream().limit(MAX_FOREIGN_PER_ROUND).toList();
    next.forEach(foreignQueue::remove);
    foreignQueue.addAll(next);
    return new TreeSet<>(next);
  }

  /**
   * Returns the hosts of the members that may have removed this speaker from their cluster. These
   * are the unreachable members, and those that have not seen the latest gossip in two consecutive
   * calls. Reachability alone is not enough, because a member that removed this speaker before the
   * two ever connected still answers Akka's heartbeats.
   */
  private List<String> suspects(Membership own) {
    List<Entry> others =
        own.members().stream().filter(m -> !m.memberId().equals(own.self())).toList();
    Set<String> before = behindOnGossip;
    behindOnGossip =
        Set.copyOf(others.stream().filter(m -> !m.seenGossip()).map(Entry::host).toList());
    return others.stream()
        .filter(m -> !m.reachable() || (!m.seenGossip() && before.contains(m.host())))
        .map(Entry::host)
        .toList();
  }

  /**
   * Records that the speaker at {@code host} has described its cluster as {@code foreign}, and
   * returns what this speaker must do about that cluster.
   */
  public Outcome answered(Membership own, String host, ClusterSummary foreign) {
    History before = histories.getOrDefault(host, History.NONE);
    Verdict verdict = MergeRule.decide(own, host, foreign);
    int rejoins = 0;
    if (verdict == Verdict.REJOIN || verdict == Verdict.REJOIN_LATER) {
      rejoins = before.identity().equals(foreign.identity()) ? before.rejoins() + 1 : 1;
    }
    boolean rejoinNow =
        rejoins >= (verdict == Verdict.REJOIN ? ROUNDS_TO_REJOIN : ROUNDS_TO_REJOIN_LATER);
    // Stop probing the host if it is in this cluster, if this speaker now joins its cluster, or if
    // it has no cluster. In the last case it looks for one itself.
    if (verdict == Verdict.SAME || rejoinNow || foreign.identity().isEmpty()) {
      stopProbing(host);
    } else {
      histories.put(host, new History(verdict, foreign.identity(), rejoins, 0));
    }
    return new Outcome(verdict, verdict != before.verdict(), rejoinNow);
  }

  /**
   * Records that the speaker at {@code host} gave no valid answer to a request for its cluster
   * summary.
   */
  public void unanswered(String host) {
    History before = histories.getOrDefault(host, History.NONE);
    if (before.failures() >= MAX_FAILURES) {
      stopProbing(host);
    } else {
      histories.put(
          host, new History(before.verdict(), Optional.empty(), 0, before.failures() + 1));
    }
  }

  private void stopProbing(String host) {
    histories.remove(host);
    view.removeForeignHost(host);
  }
}
