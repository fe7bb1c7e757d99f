package io.herald.speaker.simulation;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that the epochs of an address only increase, regardless of the answering node and the
 * plan. An epoch is settled when every speaker has read it in the plan and only the owner answers,
 * with that epoch.
 *
 * <ul>
 *   <li>From then on, none of these speakers announces the address with a lower epoch, and only the
 *       owner announces it with the same epoch. In a partition each side continues counting from
 *       there, so both may use the same epochs.
 *   <li>A speaker never yields to a lower epoch, unless its own claim was in doubt. So the highest
 *       epoch wins when a partition heals.
 * </ul>
 *
 * A speaker that started later does not know the settled epoch until it reads a plan. If it is
 * partitioned from all speakers that know it, it starts counting again.
 */
final class Epochs {
  private final World world;

  /** The lowest epoch with which a speaker may announce an address. */
  private final Map<Speaker, Map<IpAddress, Long>> least = new HashMap<>();

  // An epoch stays settled while the plan and the speakers are unchanged, so it need not be checked
  // again.
  private Plan lastPlan = Plan.EMPTY;
  private List<Speaker> lastSpeakers = List.of();
  private final List<Assignment> unsettled = new ArrayList<>();

  Epochs(World world) {
    this.world = world;
  }

  /** Records that a speaker begins to answer, or continues after the claim {@code before}. */
  void announces(Speaker speaker, Claim claim, Optional<Claim> before) {
    long allowed =
        Math.max(
            least.getOrDefault(speaker, Map.of()).getOrDefault(claim.address(), 0L),
            before.map(Claim::epoch).orElse(0L));
    if (claim.epoch() < allowed) {
      throw new Violation("an epoch fell: " + claim + ", and " + allowed + " is the least");
    }
  }

  /**
   * Records that the holder of the claim {@code own} stops answering because of another node's
   * claim.
   */
  void givesWay(Claim own, Claim other) {
    if (other.epoch() < own.epoch() && !own.inDoubt()) {
      throw new Violation(own + " gave way to " + other);
    }
  }

  /** Forgets the addresses that have left a speaker's plan, because their epochs start again. */
  void planChanged(Speaker speaker, Plan plan) {
    least
        .computeIfAbsent(speaker, any -> new HashMap<>())
        .keySet()
        .retainAll(plan.assignments().keySet());
  }

  /** Determines which epochs are settled now. */
  void look() {
    List<Speaker> speakers = new ArrayList<>();
    for (Machine machine : world.machines) {
      if (machine.running) {
        speakers.add(machine.speaker);
      }
    }
    if (speakers.isEmpty()) {
      return;
    }
    Plan plan = speakers.get(0).plan();
    if (!plan.equals(lastPlan) || !speakers.equals(lastSpeakers)) {
      lastPlan = plan;
      lastSpeakers = speakers;
      unsettled.clear();
      unsettled.addAll(plan.assignments().values());
    }
    if (!unsettled.isEmpty()
        && speakers.stream().allMatch(s -> s.plan().version().equals(plan.version()))) {
      unsettled.removeIf(assignment -> settle(assignment, speakers));
    }
  }

  /** Returns whether the epoch of the assignment is settled. */
  private boolean settle(Assignment assignment, List<Speaker> speakers) {
    IpAddress address = assignment.address();
    List<Speaker> answering =
        speakers.stream().filter(s -> s.machine.wire.announced.containsKey(address)).toList();
    boolean settled = answering.size() == 1 && isAsPlanned(answering.get(0), assignment);
    if (settled) {
      for (Speaker speaker : speakers) {
        long next = assignment.epoch() + (answering.contains(speaker) ? 0 : 1);
        least.computeIfAbsent(speaker, any -> new HashMap<>()).merge(address, next, Math::max);
      }
    }
    return settled;
  }

  private static boolean isAsPlanned(Speaker speaker, Assignment assignment) {
    Claim own = speaker.own(assignment.address()).orElse(null);
    return assignment.isOwnedBy(speaker.machine.name)
        && own != null
        && own.epoch() == assignment.epoch();
  }
}
