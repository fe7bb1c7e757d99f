package io.herald.speaker.simulation;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.plan.Planner;
import io.herald.placement.plan.PlannerInput;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A model of the allocator, as far as it affects takeover. It is slow, needs the Lease, and uses
 * the real {@link Planner}.
 */
final class Allocator {
  private static final long GONE = 6000 * World.MS;

  /**
   * The time that a new Lease holder spends reading the state of the other speakers before its
   * first write.
   */
  private static final long READ = 1200 * World.MS;

  private static final PlacementSettings SETTINGS =
      new PlacementSettings(false, false, PlacementSettings.DEFAULT_MAX_CANDIDATES, "");

  private final Speaker speaker;
  private final World world;
  private final Map<Claim, Long> reportedAt = new HashMap<>();
  private Planner planner = plannerAfter(Plan.EMPTY);
  private long term;
  private long gainedAt;
  private long renewedAt = Long.MIN_VALUE / 2;

  Allocator(Speaker speaker) {
    this.speaker = speaker;
    this.world = speaker.machine.world;
  }

  void record(List<Claim> claims) {
    claims.forEach(claim -> reportedAt.put(claim, world.now));
  }

  void tick() {
    reportedAt.values().removeIf(at -> world.now - at > READ);
    boolean plans = speaker.machine.isMember() && !speaker.leaving;
    long granted = plans ? world.lease.acquire(speaker) : 0;
    if (granted != 0) {
      if (granted != term) {
        gainedAt = world.now;
      }
      term = granted;
      renewedAt = world.now;
    }
    boolean trusted = world.now - renewedAt < Lease.TRUSTED || world.bug == Bug.LEASE_IGNORED;
    if (term != 0 && trusted && world.now - gainedAt > READ) {
      plan();
    }
  }

  private void plan() {
    world.lease.acts(speaker.machine, term);
    Plan before = speaker.plan();
    if (term < before.version().term()) {
      return;
    }
    if (before.version().isAfter(planner.plan().version())) {
      planner = plannerAfter(before);
    }
    Plan placed = place(before);
    List<Assignment> assignments = placed.assignments().values().stream().map(this::moved).toList();
    // An operator's move reaches the planner as the newer plan of another allocator would.
    Plan moved = Plan.of(versionAfter(placed), assignments, placed.pools());
    Plan next = assignments.equals(List.copyOf(placed.assignments().values())) ? placed : moved;
    if (next.version().isAfter(before.version())) {
      world.note(speaker.machine.name, "plans " + next.version());
      speaker.adopt(next);
    }
  }

  private PlanVersion versionAfter(Plan plan) {
    return plan.version().term() == term ? plan.version().next() : new PlanVersion(term, 1);
  }

  private static Planner plannerAfter(Plan plan) {
    return new Planner(plan, false, SETTINGS, new Random(0), PassCheck.never());
  }

  private Plan place(Plan before) {
    Map<String, SpeakerReport> reports = speaker.reports();
    Set<String> outOfSight = new TreeSet<>(reports.keySet());
    outOfSight.removeIf(this::present);
    reports.keySet().removeAll(outOfSight);
    Set<String> missing = world.bug == Bug.PLAN_DROPS_UNREACHABLE_OWNERS ? Set.of() : outOfSight;
    planner.place(
        new PlannerInput(
            world.services.snapshot(),
            world.services.held,
            new SpeakerRoster(
                List.copyOf(reports.values()), Set.of(), missing, List.of(), Set.of()),
            takeovers(before),
            Set.of(),
            List.of(),
            term,
            world.now));
    return planner.plan();
  }

  /** Returns the claims that reachable speakers report and that are not in the plan yet. */
  private Set<Claim> takeovers(Plan before) {
    return reportedAt.keySet().stream()
        .filter(
            claim ->
                claim.epoch()
                    > before.assignment(claim.address()).map(Assignment::epoch).orElse(0L))
        .collect(Collectors.toSet());
  }

  /** Occasionally moves an address to another node, as an operator would. */
  private Assignment moved(Assignment planned) {
    List<Candidate> candidates = new ArrayList<>(planned.candidates());
    int inSight = (int) candidates.stream().filter(candidate -> present(candidate.node())).count();
    if (world.random.nextDouble() >= world.moves
        || candidates.isEmpty()
        || !present(candidates.get(0).node())) {
      return planned;
    }
    candidates.add(0, candidates.remove(world.random.nextInt(inSight)));
    return new Assignment(planned.address(), planned.services(), candidates, planned.epoch() + 1);
  }

  private boolean present(String node) {
    return node.equals(speaker.machine.name)
        || world.now - speaker.membership.heardAt(world.machine(node)) < GONE;
  }
}
