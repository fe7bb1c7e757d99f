package io.herald.speaker.simulation;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.MemberId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One actor system's view of the Akka cluster. A member that has died stays in the list, as it does
 * while it blocks no other, until a new actor system on its node replaces it.
 */
public final class Membership {
  /**
   * A member of the cluster.
   *
   * @param since when it joined
   * @param reachable whether its gossip or its heartbeats arrive
   */
  public record Member(Machine machine, MemberId id, long since, boolean reachable) {}

  private record Joined(MemberId id, long at, boolean left) {}

  /** How long heartbeats keep a member reachable whose gossip does not arrive. */
  private static final long TRUST = 15_000 * World.MS;

  private final Speaker speaker;
  private final World world;
  private final long unreachableAfter;
  private final long[] heardAt;
  private final Joined[] joined;
  private final List<Runnable> listeners = new ArrayList<>();
  private List<Member> members = List.of();

  Membership(Speaker speaker) {
    this.speaker = speaker;
    world = speaker.machine.world;
    unreachableAfter = world.settings.cluster().unreachableAfter().toNanos();
    heardAt = new long[world.machines.size()];
    joined = new Joined[world.machines.size()];
  }

  private static Replica.Key<Joined> keyOf(Machine machine) {
    return new Replica.Key<>("member-" + machine.name);
  }

  /** Returns the members, oldest first. The list is empty until this speaker has joined. */
  public List<Member> byAge() {
    return members;
  }

  /** Calls the listener after each change of {@link #byAge}. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Returns the other members that are reachable. */
  public List<Machine> reachable() {
    return members.stream()
        .filter(member -> member.reachable() && member.machine() != speaker.machine)
        .map(Member::machine)
        .toList();
  }

  /**
   * Returns when gossip last arrived from a machine, or when this speaker learned that it joined.
   */
  long heardAt(Machine machine) {
    return heardAt[machine.index];
  }

  void join() {
    speaker.replica.write(keyOf(speaker.machine), new Joined(speaker.memberId, world.now, false));
    for (Machine machine : world.machines) {
      speaker.replica.follow(
          keyOf(machine),
          next -> {
            joined[machine.index] = next;
            heardAt[machine.index] = world.now;
            speaker.later(0, this::update);
          });
    }
  }

  /** Leaves the cluster, as an actor system does when it ends in order. */
  void leave() {
    speaker.replica.write(keyOf(speaker.machine), new Joined(speaker.memberId, world.now, true));
  }

  /** Records gossip. That of a new actor system does not make the node's old member reachable. */
  void heard(Machine from, MemberId sender) {
    if (joined[from.index] != null && !joined[from.index].id().equals(sender)) {
      return;
    }
    boolean wasLate = world.now - heardAt[from.index] >= unreachableAfter;
    heardAt[from.index] = world.now;
    if (wasLate) {
      update();
    }
  }

  void update() {
    List<Member> next = new ArrayList<>();
    for (Machine machine : world.machines) {
      Optional.ofNullable(joined[machine.index])
          .filter(it -> !it.left())
          .ifPresent(it -> next.add(new Member(machine, it.id(), it.at(), isReachable(machine))));
    }
    next.sort(Comparator.comparingLong(Member::since));
    if (!next.equals(members)) {
      members = List.copyOf(next);
      listeners.forEach(Runnable::run);
    }
  }

  private boolean isReachable(Machine machine) {
    long silence = world.now - heardAt[machine.index];
    return machine == speaker.machine
        || silence < unreachableAfter
        || (silence < TRUST
            && speaker.view().entry(machine.name).heartbeat() == HeartbeatStatus.HEARD);
  }
}
