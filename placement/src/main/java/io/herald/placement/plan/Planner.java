package io.herald.placement.plan;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.history.Cordons;
import io.herald.placement.incremental.Differences;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.CrowdedAddresses;
import io.herald.placement.owners.IncrementalPlacement;
import io.herald.placement.owners.MissingSpeakers;
import io.herald.placement.owners.Placement;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recomputes the {@link Plan} in each allocation pass. {@link Placement} makes the decisions; this
 * class keeps all that they need from earlier passes, and gives each plan its version.
 *
 * <p>A version consists of a term number and a sequence number. The Lease's holder uses the Lease's
 * term number, which is higher than that of any earlier plan. An allocator without the Lease
 * continues the term of the plan that it found, after a random gap in the sequence, so that two
 * such allocators do not use the same version. Not thread-safe.
 */
public final class Planner {

  /**
   * The outcome of one run of the planner.
   *
   * @param input the input of placement, with the history that the planner has added
   * @param changed whether {@link Planner#plan} has changed, so that the caller must publish it
   * @param newEvents the Kubernetes events that the previous run did not have
   */
  public record Planned(
      PlacementInput input, PlacementResult result, boolean changed, List<Event> newEvents) {}

  private final PlacementSettings settings;
  private final Cordons cordons = new Cordons();
  private final StablePods stablePods = new StablePods();
  private final PodChanges podChanges = new PodChanges();
  private final UnservedAddresses unserved = new UnservedAddresses();
  private final CrowdedAddresses crowded = new CrowdedAddresses();
  private final IncrementalPlacement placement;
  private final ProbeTargetChoice probeTargets;
  private final EarlyPlacements early;

  private final PlanVersion firstContinuation;
  private boolean hasPlanned;
  private Plan plan;
  private Plan observedPlan;
  private Set<Event> lastEvents = Set.of();

  /**
   * Creates a planner that continues from another allocator's plan, or from {@link Plan#EMPTY}.
   *
   * @param coldStart whether this speaker has founded the Akka cluster, so that other speakers may
   *     still be starting
   * @param random chooses the gap in the sequence of versions
   */
  public Planner(
      Plan previous,
      boolean coldStart,
      PlacementSettings settings,
      Random random,
      PassCheck check) {
    placement = new IncrementalPlacement(settings, check);
    probeTargets = new ProbeTargetChoice(check);
    this.settings = settings;
    early = new EarlyPlacements(previous, coldStart);
    firstContinuation = previous.version().nextAfterGap(random);
    plan = previous;
    observedPlan = previous;
  }

  public Plan plan() {
    return plan;
  }

  /**
   * Returns the plan as the nodes probably carry it out. The published plan keeps an unreachable
   * owner, which may only be cut off; this one names the node that would take over from it.
   */
  public Plan observedPlan() {
    return observedPlan;
  }

  /** Returns whether no allocator has made a plan in this cluster yet. */
  public boolean hasNoPlanYet() {
    return plan.version().equals(PlanVersion.NONE);
  }

  /** Computes the next plan, which {@link #plan} then returns. */
  public Planned place(PlannerInput now) {
    PlacementInput input = withHistory(now);
    PlanVersion version = nextVersion(now.term());
    PlacementResult result = placement.place(input, version);
    stablePods.update(result.nodesWithLocalPods(), now.nanos());
    for (IpAddress address : input.unserved().keySet()) {
      plan.assignment(address)
          .flatMap(Assignment::owner)
          .ifPresent(owner -> stablePods.avoid(address, owner.node()));
    }
    if (!sameAddresses(result.observed(), observedPlan)) {
      observedPlan = result.observed();
    }
    List<ProbeTarget> targets = probeTargets.update(input, result.plan(), now.routed());
    boolean changed = !sameAddresses(result.plan(), plan) || !targets.equals(plan.probeTargets());
    if (changed) {
      plan = new Plan(version, result.plan().assignments(), result.plan().pools(), targets);
      hasPlanned = true;
    }
    return new Planned(input, result, changed, newEvents(input, result));
  }

  private static boolean sameAddresses(Plan one, Plan other) {
    return Differences.between(one, other).isEmpty() && one.pools().equals(other.pools());
  }

  /** Records the input in the planner's history, and returns it with what that history yields. */
  private PlacementInput withHistory(PlannerInput now) {
    SpeakerRoster speakers = now.speakers();
    long nanos = now.nanos();
    ClusterSnapshot snapshot =
        settings.moveOnCordon()
            ? cordons.addTo(now.snapshot(), plan, speakers.live())
            : now.snapshot();
    podChanges.update(now, plan);
    Set<String> reported =
        speakers.live().stream().map(SpeakerReport::node).collect(Collectors.toSet());
    return new PlacementInput(
        snapshot,
        now.addresses(),
        speakers.live(),
        new MissingSpeakers(speakers.missing(), speakers.missingOnLiveNodes()),
        plan,
        now.claims(),
        Set.copyOf(now.inUse()),
        podChanges.timeline(stablePods.stablePodNodes(nanos), nanos),
        unserved.update(speakers.live(), plan, nanos),
        early.update(reported, speakers.expected(), snapshot.nodes().size(), plan, nanos));
  }

  private List<Event> newEvents(PlacementInput input, PlacementResult result) {
    List<Event> events = new ArrayList<>(result.events());
    events.addAll(crowded.warnings(input, result.plan(), settings.node()));
    Set<Event> known = lastEvents;
    lastEvents = Set.copyOf(events);
    events.removeIf(known::contains);
    return events;
  }

  /**
   * Predicts which Services would not be announced if they had the given addresses. This changes
   * neither the plan nor the planner's history.
   */
  public Map<ServiceKey, Unannounced> preview(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> addresses,
      List<SpeakerReport> speakers) {
    PlacementInput input = new PlacementInput(snapshot, addresses, speakers, plan, Set.of());
    return Placement.place(input, settings, plan.version()).unannouncedServices();
  }

  /**
   * Returns the version for the next plan. It has the Lease's term number if that is higher than
   * the current plan's. Otherwise it continues the current plan's sequence, since speakers ignore a
   * plan with a lower version.
   */
  private PlanVersion nextVersion(long term) {
    if (term > plan.version().term()) {
      return new PlanVersion(term, 1);
    }
    return hasPlanned ? plan.version().next() : firstContinuation;
  }
}
