package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;

/**
 * Decides whether a speaker without a cluster joins an existing one, forms a new one, or keeps
 * waiting. The goal is that exactly one speaker forms the cluster, even if some nodes are slow or
 * powered off. It does no I/O, and the caller supplies the time.
 *
 * <p>The default rule of Akka's Cluster Bootstrap waits for an answer from every speaker that
 * discovery lists, so one powered-off node blocks all others forever. With a plain timeout instead,
 * slow speakers would miss each other's answers and form separate clusters. This rule can tell the
 * two cases apart, because the kernel accepts connections even for a slow process. A speaker is
 * <i>present</i> if its management port accepts connections, and <i>absent</i> otherwise.
 *
 * <ul>
 *   <li>If any speaker reports an existing cluster, this speaker joins it.
 *   <li>Otherwise the present speaker with the lowest address forms the cluster. It does so once
 *       the list of speakers has been unchanged for {@code stableMargin}, or for the longer {@code
 *       missingNodeGrace} if a listed speaker is absent.
 *   <li>If a present speaker has never answered, the wait is one <i>turn</i>, which is three times
 *       {@code missingNodeGrace}, because that speaker may already be in a cluster.
 *   <li>In case the speaker with the lowest address is stuck, the second forms the cluster after
 *       two turns, the third after three, and so on. Each of them starts counting when it first
 *       sees the speaker with the lowest address.
 * </ul>
 *
 * <p>A speaker that discovery does not list never forms a cluster, because the other speakers would
 * not find it.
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
   * @param stableMargin how long the list of discovered speakers must be unchanged before a cluster
   *     is formed
   * @param missingNodeGrace how long to wait for a listed speaker that accepts no connections; a
   *     value below {@code stableMargin} is raised to it
   */
  public FormingRule(Duration stableMargin, Duration missingNodeGrace) {
    this.stableMargin = stableMargin;
    this.missingNodeGrace =
        missingNodeGrace.compareTo(stableMargin) < 0 ? stableMargin : missingNodeGrace;
  }

  /**
   * What a speaker without a cluster knows about the speakers that discovery lists.
   *
   * @param self this speaker's address as the other speakers know it
   * @param present the listed speakers whose management port answers or at least accepts
   *     connections, in address order
   * @param silent the present speakers that have never answered
   * @param absent the listed speakers that are not present
   * @param clusterMembers the members of existing clusters that the answers named, excluding this
   *     speaker
   * @param stableFor how long discovery has returned the same list, including the time before the
   *     actor system started
   */
  public record View<A>(
      A self,
      SortedSet<A> present,
      Collection<A> silent,
      Collection<A> absent,
      Collection<A> clusterMembers,
      Duration stableFor) {}

  /**
   * What a speaker without a cluster does next: keep waiting, join an existing cluster, or form a
   * new one.
   */
  public enum Decision {
    WAIT,
    JOIN,
    FORM
  }

  /**
   * Returns whether this speaker waits, joins an existing cluster, or forms one. {@code now} must
   * come from a monotonic clock.
   */
  public Decision decide(View<A> view, Duration now) {
    if (mustRestartWait(view)) {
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

  /**
   * Returns whether the wait before forming a cluster must restart. It restarts if the list of
   * speakers has changed, or if another speaker has newly become the present one with the lowest
   * address. Each speaker causes such a restart only once, so that one in a crash loop cannot block
   * the others.
   */
  private boolean mustRestartWait(View<A> view) {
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
