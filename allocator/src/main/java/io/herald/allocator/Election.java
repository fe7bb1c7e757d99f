package io.herald.allocator;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Decides whose allocator contends for the Lease: the one that holds it, else that of the oldest
 * live speaker. If none gets the Lease for a while, the next in line contend as well. The Lease
 * itself makes sure that only one acts. Pure.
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
   * Whether the allocator of {@code self} contends.
   *
   * @param byAge the members, the oldest first
   * @param acting the members whose allocators are known to hold the Lease
   * @param idle how long no allocator has held it
   */
  static <M> boolean contends(M self, List<Voter<M>> byAge, Set<M> acting, Duration idle) {
    List<M> alive = byAge.stream().filter(member -> !member.lost()).map(Voter::id).toList();
    if (!alive.contains(self) || acting.contains(self)) {
      return alive.contains(self);
    }
    boolean anotherActs = alive.stream().anyMatch(acting::contains);
    int place = alive.indexOf(self);
    return !anotherActs
        && place < MAX_CANDIDATES
        && idle.compareTo(ESCALATION_DELAY.multipliedBy(place)) >= 0;
  }
}
