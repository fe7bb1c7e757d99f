package io.herald.bootstrap.merge;

import io.herald.bootstrap.merge.Membership.Entry;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Decides which speakers to query in each round, and when a verdict of {@link MergeRule} has been
 * repeated often enough to act on. It uses no I/O and no clock.
 */
public final class MergeProbes {
  /** A foreign speaker is dropped after this many failed probes, until discovery finds it again. */
  private static final int MAX_FAILURES = 30;

  private static final int ROUNDS_TO_REJOIN = 2;

  /** The other cluster needs one round to query this one, and another to gossip its removals. */
  private static final int ROUNDS_TO_REJOIN_LATER = 4;

  /**
   * The recent probe results for one speaker.
   *
   * @param rejoins the consecutive rounds whose verdict was to join the cluster {@code identity}
   * @param failures the consecutive probes without a response
   */
  private record History(Verdict verdict, Optional<UUID> identity, int rejoins, int failures) {
    static final History NONE = new History(Verdict.SAME, Optional.empty(), 0, 0);
  }

  /**
   * The result of one response.
   *
   * @param changed whether the verdict differs from the previous one for this speaker
   * @param rejoinNow whether the verdict to rejoin is confirmed
   */
  public record Outcome(Verdict verdict, boolean changed, boolean rejoinNow) {}

  private final ClusterView view;
  private final Map<String, History> histories = new HashMap<>();
  private Set<String> members = Set.of();
  private Set<String> behindOnGossip = Set.of();
  private int turn;

  public MergeProbes(ClusterView view) {
    this.view = view;
  }

  /** Call this whenever the membership changes. */
  public void update(Membership own) {
    view.own(own.summary());
    Set<String> present = own.hosts();
    // A former member may be alive in another cluster, behind a partition that will heal.
    members.stream().filter(host -> !present.contains(host)).forEach(view::foreign);
    members = present;
  }

  /** Returns the hosts to query: all foreign ones, and one suspect member in rotation. */
  public Set<String> nextRound(Membership own) {
    if (!own.hasJoined()) {
      return Set.of();
    }
    List<String> suspects = suspects(own);
    Set<String> healthy = new HashSet<>(own.hosts());
    suspects.forEach(healthy::remove);
    healthy.add(Membership.normalize(own.self().host()));
    healthy.forEach(view::forget);
    Set<String> hosts = new TreeSet<>(view.foreignHosts());
    histories.keySet().removeIf(host -> !hosts.contains(host) && !suspects.contains(host));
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

  /**
   * Returns the members that are unreachable or have not seen our gossip for two rounds. A member
   * that removed us before it ever connected to us still responds to heartbeats.
   */
  private List<String> suspects(Membership own) {
    List<Entry> others = own.members().stream().filter(m -> !m.lane().equals(own.self())).toList();
    Set<String> before = behindOnGossip;
    behindOnGossip =
        Set.copyOf(others.stream().filter(m -> !m.seenGossip()).map(Entry::host).toList());
    return others.stream()
        .filter(m -> !m.reachable() || (!m.seenGossip() && before.contains(m.host())))
        .map(Entry::host)
        .toList();
  }

  public Outcome answered(Membership own, String host, ClusterSummary foreign) {
    History before = histories.getOrDefault(host, History.NONE);
    Verdict verdict = MergeRule.decide(own, host, foreign);
    int rejoins = 0;
    if (verdict == Verdict.REJOIN || verdict == Verdict.REJOIN_LATER) {
      rejoins = before.identity().equals(foreign.identity()) ? before.rejoins() + 1 : 1;
    }
    boolean rejoinNow =
        rejoins >= (verdict == Verdict.REJOIN ? ROUNDS_TO_REJOIN : ROUNDS_TO_REJOIN_LATER);
    // A speaker without a cluster looks for one itself.
    if (verdict == Verdict.SAME || rejoinNow || foreign.identity().isEmpty()) {
      forget(host);
    } else {
      histories.put(host, new History(verdict, foreign.identity(), rejoins, 0));
    }
    return new Outcome(verdict, verdict != before.verdict(), rejoinNow);
  }

  public void unanswered(String host) {
    History before = histories.getOrDefault(host, History.NONE);
    if (before.failures() >= MAX_FAILURES) {
      forget(host);
    } else {
      histories.put(
          host, new History(before.verdict(), Optional.empty(), 0, before.failures() + 1));
    }
  }

  private void forget(String host) {
    histories.remove(host);
    view.forget(host);
  }
}
