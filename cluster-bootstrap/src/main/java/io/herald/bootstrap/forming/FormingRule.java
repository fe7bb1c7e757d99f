package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;

/**
 * When a speaker that found no cluster may form one of its own. Time comes in as an argument.
 *
 * <p>Cluster Bootstrap's own rule waits until every listed contact point has answered, so one node
 * that is listed and switched off keeps all others out of a cluster for ever. A timeout alone is no
 * better: slow speakers miss each other's answers, and each forms a cluster. But the kernel accepts
 * a connection however slow the process is. So a speaker is <i>present</i> if its management port
 * is open, whether it has answered or not, and all agree on who is first.
 *
 * <ul>
 *   <li>An existing cluster, heard from anyone, is always joined.
 *   <li>The first present speaker in address order forms the cluster when the list has been the
 *       same for {@code stableMargin}, or for {@code missingNodeGrace} if a listed speaker is
 *       absent: switched off, not started yet, or behind a firewall.
 *   <li>It waits one turn, three times that grace, while a present speaker has not answered: that
 *       one may be in a cluster.
 *   <li>A first speaker that is stuck must not block the rest: the second goes ahead after two
 *       turns, the third after three, and so on, counted from when they first saw it.
 * </ul>
 *
 * <p>A speaker that does not hear itself is not on the list of the others; it never forms a
 * cluster, because nobody would find it.
 *
 * @param <A> a speaker's address
 */
public final class FormingRule<A> {
  private static final int GRACES_PER_TURN = 3;

  private final Duration stableMargin;
  private final Duration missingNodeGrace;
  private final Set<A> seenFirst = new HashSet<>();
  private Set<A> listed = Set.of();
  private Duration unchangedSince = Duration.ZERO;

  /**
   * @param stableMargin shortest time since the list of contact points last changed
   * @param missingNodeGrace how long silent contact points are waited for; not less than the margin
   */
  public FormingRule(Duration stableMargin, Duration missingNodeGrace) {
    this.stableMargin = stableMargin;
    this.missingNodeGrace =
        missingNodeGrace.compareTo(stableMargin) < 0 ? stableMargin : missingNodeGrace;
  }

  /**
   * What one speaker sees.
   *
   * @param self this speaker's address as the others know it
   * @param present the listed speakers that answer or accept connections, in the order that all
   *     agree on
   * @param silent those of them that have never answered
   * @param absent the other listed speakers
   * @param clusterMembers members of existing clusters that they told of, without this speaker
   */
  public record View<A>(
      A self,
      SortedSet<A> present,
      Collection<A> silent,
      Collection<A> absent,
      Collection<A> clusterMembers) {}

  /** What to do. */
  public enum Decision {
    WAIT,
    JOIN,
    FORM
  }

  /** {@code now} is on a clock that never goes back. */
  public Decision decide(View<A> view, Duration now) {
    if (isNews(view)) {
      unchangedSince = now;
    }
    if (!view.clusterMembers().isEmpty()) {
      return Decision.JOIN;
    }
    if (!view.present().contains(view.self()) || view.silent().contains(view.self())) {
      return Decision.WAIT;
    }
    return now.minus(unchangedSince).compareTo(formingDelay(view)) >= 0
        ? Decision.FORM
        : Decision.WAIT;
  }

  /** A speaker counts as a new first one only once, or one that keeps crashing would block all. */
  private boolean isNews(View<A> view) {
    Set<A> before = listed;
    listed = new HashSet<>(view.present());
    listed.addAll(view.absent());
    boolean newFirst =
        !view.present().headSet(view.self()).isEmpty() && seenFirst.add(view.present().first());
    return newFirst || !listed.equals(before);
  }

  private Duration formingDelay(View<A> view) {
    int ahead = view.present().headSet(view.self()).size();
    if (ahead > 0 || !view.silent().isEmpty()) {
      return missingNodeGrace.multipliedBy(GRACES_PER_TURN * (ahead + 1L));
    }
    return view.absent().isEmpty() ? stableMargin : missingNodeGrace;
  }
}
