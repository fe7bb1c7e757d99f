package io.herald.allocator.plan;

import io.herald.allocator.placement.CrowdedAddresses;
import io.herald.allocator.placement.OwnersWithoutSpeaker;
import io.herald.allocator.placement.Placement;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementResult;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.placement.UnreachableOwners;
import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recomputes the {@link Plan} in each pass, and publishes it if it changed. Not thread-safe. */
public final class Planner {

  private static final Logger log = LoggerFactory.getLogger(Planner.class);

  private final LongSupplier term;
  private final PlacementSettings settings;
  private final Supplier<Set<String>> missingSpeakers;
  private final Supplier<List<SpeakerReport>> speakersDown;
  private final Consumer<Plan> publishPlan;
  private final Consumer<Event> publishEvent;
  private final Moves moves = new Moves();
  private final SteadyPods steadyPods = new SteadyPods();
  private final UnservedAddresses unserved = new UnservedAddresses();
  private final PlanVersion firstContinuation;
  private boolean hasPublished;
  private Plan plan;
  private Plan observedPlan;
  private Set<Event> publishedEvents = Set.of();

  /**
   * Continues from the plan of another allocator, or from {@link Plan#EMPTY}.
   *
   * @param term the current term of the Lease, which is 0 while it has not been acquired
   */
  public Planner(
      LongSupplier term,
      Plan previous,
      PlacementSettings settings,
      Supplier<Set<String>> missingSpeakers,
      Supplier<List<SpeakerReport>> speakersDown,
      Consumer<Plan> publishPlan,
      Consumer<Event> publishEvent) {
    this.term = term;
    this.settings = settings;
    this.missingSpeakers = missingSpeakers;
    this.speakersDown = speakersDown;
    this.publishPlan = publishPlan;
    this.publishEvent = publishEvent;
    firstContinuation = previous.version().nextAfterGap(ThreadLocalRandom.current());
    plan = previous;
    observedPlan = previous;
  }

  public Plan plan() {
    return plan;
  }

  /** Returns the plan with standbys in place of owners that may be dead. */
  public Plan observedPlan() {
    return observedPlan;
  }

  /** The last change of owner of each address in this term. */
  public Map<IpAddress, Move> moves() {
    return moves.last();
  }

  public Map<IpAddress, Set<String>> stablePodNodes(long nanos) {
    return steadyPods.stablePodNodes(nanos);
  }

  /** The addresses that should move, each with a node through which its Service answers. */
  public Map<IpAddress, String> unservedAddresses(Collection<SpeakerReport> speakers, long nanos) {
    return unserved.update(speakers, plan, nanos);
  }

  /** Whether the cluster never had a plan. */
  public boolean isFirst() {
    return plan.version().equals(PlanVersion.NONE);
  }

  /**
   * Makes the next plan; {@code input} has this planner's plan as the previous one.
   *
   * @param routed the addresses announced over BGP, which may be probed as well
   */
  public PlacementResult place(PlacementInput input, List<RoutedAddress> routed, long nanos) {
    PlacementResult placed = Placement.place(input, settings, nextVersion());
    PlacementResult withUnreachableOwners =
        UnreachableOwners.keep(placed, input, missingSpeakers.get(), settings);
    OwnersWithoutSpeaker corrected =
        OwnersWithoutSpeaker.correct(
            placed, withUnreachableOwners, input, speakersDown.get(), settings);
    PlacementResult placement = corrected.result();
    steadyPods.update(placement.nodesWithLocalPods(), nanos);
    List<Event> events = new ArrayList<>(placement.events());
    events.addAll(CrowdedAddresses.warnings(input, placement.plan(), settings.node()));
    events.stream().filter(event -> !publishedEvents.contains(event)).forEach(publishEvent);
    publishedEvents = Set.copyOf(events);
    if (!corrected.observedPlan().sameContent(observedPlan)) {
      observedPlan = corrected.observedPlan();
    }
    Plan next =
        placement
            .plan()
            .withProbeTargets(ProbeTargets.pick(input.snapshot(), placement.plan(), routed));
    if (!next.sameContent(plan)) {
      logChanges(placement);
      moves.update(plan, placement, Instant.now());
      plan = next;
      hasPublished = true;
      publishPlan.accept(plan);
    }
    return placement;
  }

  /** Predicts which Services would not be announced at unplanned addresses. Changes nothing. */
  public Map<ServiceKey, Unannounced> preview(PlacementInput input) {
    return Placement.place(input, settings, nextVersion()).unannouncedServices();
  }

  /**
   * Returns the next version, in the Lease's term if that is higher than the plan's. Otherwise
   * counting continues in the plan's term, since speakers ignore a lower version.
   */
  private PlanVersion nextVersion() {
    long own = term.getAsLong();
    if (own > plan.version().term()) {
      return new PlanVersion(own, 1);
    }
    return hasPublished ? plan.version().next() : firstContinuation;
  }

  private void logChanges(PlacementResult placement) {
    for (Assignment assignment : placement.plan().assignments().values()) {
      Optional<Assignment> before = plan.assignment(assignment.address());
      if (before.map(Assignment::epoch).orElse(-1L) != assignment.epoch()
          || !before.flatMap(Assignment::owner).equals(assignment.owner())) {
        log.atInfo()
            .addKeyValue("address", assignment.address())
            .addKeyValue("epoch", assignment.epoch())
            .addKeyValue(
                "candidates", assignment.candidates().stream().map(Candidate::node).toList())
            .addKeyValue("services", assignment.services())
            .addKeyValue("plan", placement.plan().version())
            .addKeyValue("reason", placement.explanations().get(assignment.address()))
            .log("placed");
      }
    }
  }
}
