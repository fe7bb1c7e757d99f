package io.herald.bootstrap.simulation;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The epochs of an address only grow, whoever answers for it and whatever plan says so. An epoch is
 * settled when every speaker has read it in the plan and the owner alone answers, with it.
 *
 * <ul>
 *   <li>From then on none of these speakers announces the address with less, and none but the owner
 *       with as much. In a partition each side counts on from there: both may use the same epochs.
 *   <li>Who gives way to another does so to no lower epoch, unless it doubted its own claim. So of
 *       those who meet when a partition is healed the highest survives.
 * </ul>
 *
 * A speaker that has started since knows nothing of it until it reads a plan: cut off from all who
 * do, it begins anew.
 */
final class Epochs {
  private final World world;

  /** The least that a speaker may announce an address with. */
  private final Map<Speaker, Map<IpAddress, Long>> least = new HashMap<>();

  // What is settled by one plan among the same speakers stays so: a look need not find it again.
  private Plan lastPlan = Plan.EMPTY;
  private List<Speaker> lastSpeakers = List.of();
  private final List<Assignment> unsettled = new ArrayList<>();

  Epochs(World world) {
    this.world = world;
  }

  /** A speaker begins to answer, or goes on after the claim {@code before}. */
  void announces(Speaker speaker, Claim claim, Optional<Claim> before) {
    long allowed =
        Math.max(
            least.getOrDefault(speaker, Map.of()).getOrDefault(claim.address(), 0L),
            before.map(Claim::epoch).orElse(0L));
    if (claim.epoch() < allowed) {
      throw new Violation("an epoch fell: " + claim + ", and " + allowed + " is the least");
    }
  }

  /** Who had the claim {@code own} stops answering because of another's. */
  void givesWay(Claim own, Claim other) {
    if (other.epoch() < own.epoch() && !own.inDoubt()) {
      throw new Violation(own + " gave way to " + other);
    }
  }

  /** Finds out what is settled now. */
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

  /** Whether it is settled. */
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
