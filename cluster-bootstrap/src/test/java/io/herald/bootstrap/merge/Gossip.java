package io.herald.bootstrap.merge;

import io.herald.model.plan.Lane;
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
record Gossip(Map<Lane, Member> members, Set<Lane> removed, Map<Lane, Observation> observations) {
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

  record Observation(int version, Set<Lane> unreachable) {}

  Gossip {
    members = new TreeMap<>(members);
    members.keySet().removeAll(removed);
    observations = new TreeMap<>(observations);
    observations.keySet().removeAll(removed);
  }

  boolean has(Lane lane) {
    return members.containsKey(lane);
  }

  Status status(Lane lane) {
    return members.get(lane).status();
  }

  List<Lane> byAge() {
    return members.keySet().stream()
        .sorted(Comparator.comparingInt(lane -> members.get(lane).upNumber()))
        .toList();
  }

  Set<Lane> accusedBy(Lane observer) {
    Observation observation = observations.get(observer);
    return observation == null ? Set.of() : observation.unreachable();
  }

  boolean isAccused(Lane lane) {
    return observations.values().stream()
        .anyMatch(observation -> observation.unreachable().contains(lane));
  }

  Gossip with(Lane lane, Status status) {
    int upNumber = has(lane) ? members.get(lane).upNumber() : Integer.MAX_VALUE;
    if (status == Status.UP) {
      var numbers = members.values().stream().mapToInt(Member::upNumber);
      upNumber = 1 + numbers.filter(number -> number < Integer.MAX_VALUE).max().orElse(0);
    }
    return merge(new Gossip(Map.of(lane, new Member(status, upNumber)), Set.of(), Map.of()));
  }

  Gossip observe(Lane observer, Set<Lane> unreachable) {
    if (unreachable.equals(accusedBy(observer))) {
      return this;
    }
    Observation last = observations.get(observer);
    var next = new Observation(last == null ? 1 : last.version() + 1, Set.copyOf(unreachable));
    return merge(new Gossip(Map.of(), Set.of(), Map.of(observer, next)));
  }

  Gossip merge(Gossip other) {
    var all = new TreeMap<>(members);
    other.members.forEach((lane, member) -> all.merge(lane, member, Gossip::later));
    var gone = new HashSet<>(removed);
    gone.addAll(other.removed);
    var newest = new TreeMap<>(observations);
    other.observations.forEach(
        (lane, observation) ->
            newest.merge(lane, observation, (a, b) -> a.version() >= b.version() ? a : b));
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
  Gossip lead(Lane self, Set<Lane> seen) {
    if (!isLeader(self) || !converges(self, seen)) {
      return this;
    }
    Gossip next = this;
    for (Lane lane : members.keySet()) {
      Status status = status(lane);
      if (status == Status.JOINING) {
        next = next.with(lane, Status.UP);
      } else if (status == Status.LEAVING) {
        next = next.with(lane, Status.EXITING);
      } else if (status != Status.UP && isAccused(lane) && !lane.equals(self)) {
        next = next.merge(new Gossip(Map.of(), Set.of(lane), Map.of()));
      }
    }
    return next;
  }

  private boolean isLeader(Lane self) {
    return members.keySet().stream()
        .filter(lane -> status(lane) != Status.DOWN && (lane.equals(self) || !isAccused(lane)))
        .min(Comparator.comparing(lane -> !votes(lane)))
        .filter(self::equals)
        .isPresent();
  }

  private boolean converges(Lane self, Set<Lane> seen) {
    boolean nobodyVotes = members.keySet().stream().noneMatch(this::votes);
    for (Lane lane : members.keySet()) {
      if (status(lane).compareTo(Status.EXITING) >= 0 || lane.equals(self)) {
        continue;
      }
      boolean accused =
          members.keySet().stream()
              .anyMatch(by -> status(by) != Status.DOWN && accusedBy(by).contains(lane));
      if (accused || ((nobodyVotes || votes(lane)) && !seen.contains(lane))) {
        return false;
      }
    }
    return true;
  }

  private boolean votes(Lane lane) {
    return status(lane) == Status.UP || status(lane) == Status.LEAVING;
  }
}
