package io.herald.allocator;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Decides which speakers contend for the Lease, and which one plans while nobody holds it. Normally
 * only the oldest live speaker contends, so that only one speaker watches the API server. If nobody
 * holds the Lease for {@link #ESCALATION_DELAY}, the second oldest contends as well, and after
 * twice that time the third. Nobody starts to contend while a live speaker holds the Lease.
 *
 * <p>The election does not have to be exact, because the Lease ensures that only one speaker
 * allocates addresses. This class does no I/O.
 */
public final class Election {

  /**
   * How long the Lease may be without a holder before the next oldest speaker contends for it too.
   */
  static final Duration ESCALATION_DELAY = Duration.ofSeconds(10);

  /**
   * How many speakers contend for the Lease at most. More would only add load to an API server that
   * is already struggling.
   */
  static final int MAX_CANDIDATES = 3;

  private Election() {}

  /**
   * A cluster member that could run the allocator.
   *
   * @param lost whether the member seems dead, because Akka cannot reach it or its heartbeats have
   *     stopped
   */
  public record Candidate<M>(M id, boolean lost) {}

  /**
   * The cluster members that run an {@link AllocatorActor}. Normally there is exactly one.
   *
   * @param withoutLease those among them that do not hold the Lease
   */
  public record Planners<M>(Set<M> all, Set<M> withoutLease) {
    public boolean holds(M member) {
      return all.contains(member) && !withoutLease.contains(member);
    }
  }

  /**
   * Returns whether the cluster member {@code self} should contend for the Lease. A live member
   * whose allocator is planning already always does.
   *
   * @param byAge the cluster members, the oldest first
   * @param idle how long the Lease has been without a holder
   */
  public static <M> boolean contends(
      M self, List<Candidate<M>> byAge, Planners<M> acting, Duration idle) {
    List<M> alive = alive(byAge);
    if (!alive.contains(self) || acting.all().contains(self)) {
      return alive.contains(self);
    }
    int place = alive.indexOf(self);
    return !isHeld(byAge, acting)
        && place < MAX_CANDIDATES
        && idle.compareTo(ESCALATION_DELAY.multipliedBy(place)) >= 0;
  }

  /** Returns whether the allocator of a live cluster member holds the Lease. */
  public static <M> boolean isHeld(List<Candidate<M>> byAge, Planners<M> acting) {
    return alive(byAge).stream().anyMatch(acting::holds);
  }

  /**
   * Returns whether another live member's allocator is planning and takes precedence over that of
   * {@code self}. An allocator that is planning takes precedence over one that is not. If several
   * are planning, as after a network partition, the Lease's holder wins, or else the oldest member.
   */
  public static <M> boolean hasCompetitor(M self, List<Candidate<M>> byAge, Planners<M> acting) {
    List<M> planners = alive(byAge).stream().filter(acting.all()::contains).toList();
    return planners.stream()
        .filter(acting::holds)
        .findFirst()
        .or(() -> planners.stream().findFirst())
        .filter(winner -> !winner.equals(self))
        .isPresent();
  }

  /**
   * Returns the nodes whose speakers hang or have ended while their kernels answer. If one of them
   * holds the Lease, its successor plans without waiting for a missed renewal. A node that is
   * silent altogether does not count, because it may be planning on the other side of a partition.
   */
  public static Set<String> stoppedSpeakers(NodeView nodes) {
    return nodes.names(entry -> entry.heartbeat() == HeartbeatStatus.NO_PROCESS);
  }

  private static <M> List<M> alive(List<Candidate<M>> byAge) {
    return byAge.stream().filter(member -> !member.lost()).map(Candidate::id).toList();
  }
}
