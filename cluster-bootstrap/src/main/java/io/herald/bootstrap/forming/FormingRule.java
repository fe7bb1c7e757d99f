package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;

/**
 * Decides when a speaker that found no cluster may form one. The caller supplies the time.
 *
 * <p>Cluster Bootstrap's default rule waits for every listed contact point, so one powered-off node
 * blocks all others forever. A plain timeout lets slow speakers miss each other's responses and
 * form separate clusters. However, the kernel accepts connections even for a slow process. A
 * speaker therefore counts as <i>present</i> if its management port is open.
 *
 * <ul>
 *   <li>A speaker always joins an existing cluster if any speaker reports one.
 *   <li>The first present speaker in address order forms the cluster once the list has been stable
 *       for {@code stableMargin}, or for {@code missingNodeGrace} if a listed speaker is absent.
 *   <li>It waits one turn (three times that grace period) if a present speaker has not responded,
 *       because that speaker may be in a cluster.
 *   <li>In case the first speaker is stuck, the second proceeds after two turns, the third after
 *       three, and so on, counted from when they first saw it.
 * </ul>
 *
 * <p>A speaker that does not discover itself never forms a cluster, because others would not find
 * it.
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
   * Creates the rule.
   *
   * @param stableMargin how long the list of contact points must be unchanged
   * @param missingNodeGrace how long to wait for absent speakers; at least the margin
   */
  public FormingRule(Duration stableMargin, Duration missingNodeGrace) {
    this.stableMargin = stableMargin;
    this.missingNodeGrace =
        missingNodeGrace.compareTo(stableMargin) < 0 ? stableMargin : missingNodeGrace;
  }

  /**
   * One speaker's view of the discovered speakers.
   *
   * @param self this speaker's address as the others know it
   * @param present the listed speakers that respond or accept connections, in address order
   * @param silent the present speakers that have never responded
   * @param absent the other listed speakers
   * @param clusterMembers the reported members of existing clusters, excluding this speaker
   * @param stableFor how long discovery has returned this list, which includes the time before the
   *     first decision
   */
  public record View<A>(
      A self,
      SortedSet<A> present,
      Collection<A> silent,
      Collection<A> absent,
      Collection<A> clusterMembers,
      Duration stableFor) {}

  /** The speaker's next step. */
  public enum Decision {
    WAIT,
    JOIN,
    FORM
  }

  /** Decides the next step. {@code now} must come from a monotonic clock. */
  public Decision decide(View<A> view, Duration now) {
    if (hasChanged(view)) {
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

  /** A new first speaker restarts the wait only once, so that a crash loop cannot block others. */
  private boolean hasChanged(View<A> view) {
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
    if (!view.absent().isEmpty()) {
      return missingNodeGrace;
    }
    return view.stableFor().compareTo(stableMargin) >= 0 ? Duration.ZERO : stableMargin;
  }
}
