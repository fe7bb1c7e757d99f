package io.herald.allocator;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Decides whose allocator contends for the Lease, and which one plans while nobody holds it. The
 * oldest live speaker contends, unless another holds the Lease. If none gets the Lease for a while,
 * the next in line contend as well. The Lease itself makes sure that only one allocates. Pure.
 */
final class Election {

  /** How long each speaker contends before the next one joins in. */
  static final Duration ESCALATION_DELAY = Duration.ofSeconds(10);

  /** More candidates would add load to an API server that is already struggling. */
  static final int MAX_CANDIDATES = 3;

  private Election() {}

  /** A cluster member; {@code lost} if either failure detector suspects it. */
  record Voter<M>(M id, boolean lost) {}

  /**
   * The members whose allocators plan.
   *
   * @param withoutLease those among them that do not hold the Lease
   */
  record Acting<M>(Set<M> all, Set<M> withoutLease) {
    boolean holds(M member) {
      return all.contains(member) && !withoutLease.contains(member);
    }
  }

  /**
   * Whether the allocator of {@code self} contends.
   *
   * @param byAge the members, the oldest first
   * @param idle how long no allocator has held the Lease
   */
  static <M> boolean contends(M self, List<Voter<M>> byAge, Acting<M> acting, Duration idle) {
    List<M> alive = alive(byAge);
    if (!alive.contains(self) || acting.all().contains(self)) {
      return alive.contains(self);
    }
    int place = alive.indexOf(self);
    return !isHeld(byAge, acting)
        && place < MAX_CANDIDATES
        && idle.compareTo(ESCALATION_DELAY.multipliedBy(place)) >= 0;
  }

  /** Whether the allocator of a live member holds the Lease. */
  static <M> boolean isHeld(List<Voter<M>> byAge, Acting<M> acting) {
    return alive(byAge).stream().anyMatch(acting::holds);
  }

  /**
   * Whether {@code self} must leave planning to another member unless it holds the Lease. Whoever
   * plans already continues. If several do, as after a partition, a holder wins, or else the
   * oldest.
   */
  static <M> boolean hasCompetitor(M self, List<Voter<M>> byAge, Acting<M> acting) {
    List<M> planners = alive(byAge).stream().filter(acting.all()::contains).toList();
    return planners.stream()
        .filter(acting::holds)
        .findFirst()
        .or(() -> planners.stream().findFirst())
        .filter(winner -> !winner.equals(self))
        .isPresent();
  }

  private static <M> List<M> alive(List<Voter<M>> byAge) {
    return byAge.stream().filter(member -> !member.lost()).map(Voter::id).toList();
  }
}
