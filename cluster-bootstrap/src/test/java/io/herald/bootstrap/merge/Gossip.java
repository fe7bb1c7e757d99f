package io.herald.bootstrap.merge;

import io.herald.model.plan.MemberId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A model of Akka's membership gossip, with its rules for merging and for the leader.
 *
 * @param removed the members that have been removed and never return
 * @param observations the observations, by observer
 */
record Gossip(
    Map<MemberId, Member> members, Set<MemberId> removed, Map<MemberId, Observation> observations) {
  static final Gossip EMPTY = new Gossip(Map.of(), Set.of(), Map.of());

  /** The statuses in order of precedence in a merge. WeaklyUp counts as joining. */
  enum Status {
    JOINING,
    UP,
    LEAVING,
    EXITING,
    DOWN
  }

  record Member(Status status, int upNumber) {}

  record Observation(int version, Set<MemberId> unreachable) {}

  Gossip {
    members = new TreeMap<>(members);
    members.keySet().removeAll(removed);
    observations = new TreeMap<>(observations);
    observations.keySet().removeAll(removed);
  }

  boolean has(MemberId memberId) {
    return members.containsKey(memberId);
  }

  Status status(MemberId memberId) {
    return members.get(memberId).status();
  }

  List<MemberId> byAge() {
    return members.keySet().stream()
        .sorted(Comparator.comparingInt(memberId -> members.get(memberId).upNumber()))
        .toList();
  }

  Set<MemberId> accusedBy(MemberId observer) {
    Observation observation = observations.get(observer);
    return observation == null ? Set.of() : observation.unreachable();
  }

  boolean isAccused(MemberId memberId) {
    return observations.values().stream()
        .anyMatch(observation -> observation.unreachable().contains(memberId));
  }

  Gossip with(MemberId memberId, Status status) {
    int upNumber = has(memberId) ? members.get(memberId).upNumber() : Integer.MAX_VALUE;
    if (status == Status.UP) {
      var numbers = members.values().stream().mapToInt(Member::upNumber);
      upNumber = 1 + numbers.filter(number -> number < Integer.MAX_VALUE).max().orElse(0);
    }
    return merge(new Gossip(Map.of(memberId, new Member(status, upNumber)), Set.of(), Map.of()));
  }

  Gossip observe(MemberId observer, Set<MemberId> unreachable) {
    if (unreachable.equals(accusedBy(observer))) {
      return this;
    }
    Observation last = observations.get(observer);
    var next = new Observation(last == null ? 1 : last.version() + 1, Set.copyOf(unreachable));
    return merge(new Gossip(Map.of(), Set.of(), Map.of(observer, next)));
  }

  Gossip merge(Gossip other) {
    var all = new TreeMap<>(members);
    other.members.forEach((memberId, member) -> all.merge(memberId, member, Gossip::later));
    var gone = new HashSet<>(removed);
    gone.addAll(other.removed);
    var newest = new TreeMap<>(observations);
    other.observations.forEach(
        (memberId, observation) ->
            newest.merge(memberId, observation, (a, b) -> a.version() >= b.version() ? a : b));
    return new Gossip(all, gone, newest);
  }

  private static Member later(Member a, Member b) {
    return new Member(
        a.status().compareTo(b.status()) >= 0 ? a.status() : b.status(),
        Math.min(a.upNumber(), b.upNumber()));
  }

  /**
   * Applies the changes that {@code self} makes if it is the leader and {@code seen} amounts to
   * convergence.
   */
  Gossip lead(MemberId self, Set<MemberId> seen) {
    if (!isLeader(self) || !converges(self, seen)) {
      return this;
    }
    Gossip next = this;
    for (MemberId memberId : members.keySet()) {
      Status status = status(memberId);
      if (status == Status.JOINING) {
        next = next.with(memberId, Status.UP);
      } else if (status == Status.LEAVING) {
        next = next.with(memberId, Status.EXITING);
      } else if (status != Status.UP && isAccused(memberId) && !memberId.equals(self)) {
        next = next.merge(new Gossip(Map.of(), Set.of(memberId), Map.of()));
      }
    }
    return next;
  }

  private boolean isLeader(MemberId self) {
    return members.keySet().stream()
        .filter(
            memberId ->
                status(memberId) != Status.DOWN && (memberId.equals(self) || !isAccused(memberId)))
        .min(Comparator.comparing(memberId -> !votes(memberId)))
        .filter(self::equals)
        .isPresent();
  }

  private boolean converges(MemberId self, Set<MemberId> seen) {
    boolean nobodyVotes = members.keySet().stream().noneMatch(this::votes);
    for (MemberId memberId : members.keySet()) {
      if (status(memberId).compareTo(Status.EXITING) >= 0 || memberId.equals(self)) {
        continue;
      }
      boolean accused =
          members.keySet().stream()
              .anyMatch(by -> status(by) != Status.DOWN && accusedBy(by).contains(memberId));
      if (accused || ((nobodyVotes || votes(memberId)) && !seen.contains(memberId))) {
        return false;
      }
    }
    return true;
  }

  private boolean votes(MemberId memberId) {
    return status(memberId) == Status.UP || status(memberId) == Status.LEAVING;
  }
}
