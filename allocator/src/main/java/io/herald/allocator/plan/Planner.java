package io.herald.allocator.plan;

import io.herald.allocator.placement.CrowdedAddresses;
import io.herald.allocator.placement.OwnersWithoutSpeaker;
import io.herald.allocator.placement.Placement;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementResult;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.placement.PodTimeline;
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
import io.herald.model.snapshot.ClusterSnapshot;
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
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recomputes the {@link Plan} in each allocation pass, and publishes it if it has changed. {@link
 * Placement} makes the decisions; this class keeps what they need from earlier passes, and gives
 * each plan its version.
 *
 * <p>A version consists of a term number and a sequence number. The Lease's holder uses the Lease's
 * term number, which is higher than that of any earlier plan. An allocator without the Lease
 * continues the term of the plan that it found, after a random gap in the sequence, so that two
 * such allocators do not use the same version. Not thread-safe.
 */
public final class Planner {

  private static final Logger log = LoggerFactory.getLogger(Planner.class);

  private final LongSupplier term;
  private final PlacementSettings settings;
  private final Supplier<Set<String>> missingSpeakers;
  private final Supplier<List<SpeakerReport>> speakersDown;
  private final Consumer<Plan> publishPlan;
  private final Consumer<Event> publishEvent;
  private final Moves moves = new Moves();
  private final StablePods stablePods = new StablePods();
  private final PodChanges podChanges = new PodChanges();
  private final UnservedAddresses unserved = new UnservedAddresses();
  private final EarlyPlacements early;
  private final PlanVersion firstContinuation;
  private boolean hasPublished;
  private Plan plan;
  private Plan observedPlan;
  private Set<Event> publishedEvents = Set.of();

  /**
   * Creates a planner that continues from another allocator's plan, or from {@link Plan#EMPTY}.
   *
   * @param term supplies the Lease's term number, which is 0 while the Lease has not been acquired
   * @param coldStart whether this speaker has founded the Akka cluster, so that other speakers may
   *     still be starting
   * @param missingSpeakers supplies the nodes whose speakers are unreachable, or have left without
   *     announcing their shutdown
   * @param speakersDown supplies the last reports of those missing speakers whose nodes are still
   *     alive
   */
  public Planner(
      LongSupplier term,
      Plan previous,
      boolean coldStart,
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
    early = new EarlyPlacements(previous, coldStart);
    firstContinuation = previous.version().nextAfterGap(ThreadLocalRandom.current());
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

  /** Returns the last change of owner that this planner has made for each address. */
  public Map<IpAddress, Move> moves() {
    return moves.last();
  }

  /** Records the Services' current endpoints, and returns what placement needs of their history. */
  public PodTimeline podTimeline(
      ClusterSnapshot snapshot, Collection<SpeakerReport> speakers, long nanos) {
    Set<String> reachable =
        speakers.stream()
            .filter(report -> !report.unreachable())
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    podChanges.update(snapshot, reachable, plan, nanos);
    return new PodTimeline(
        stablePods.stablePodNodes(nanos), podChanges.replaced(), podChanges.unreadyTooLong(nanos));
  }

  /**
   * Returns the addresses that should move because their Service does not answer the speakers'
   * probes through the owner. Each maps to a node through which the Service does answer.
   */
  public Map<IpAddress, String> unservedAddresses(Collection<SpeakerReport> speakers, long nanos) {
    return unserved.update(speakers, plan, nanos);
  }

  /** Returns the addresses that may move for balance, because they were placed in a cold start. */
  public Set<IpAddress> placedEarly(
      Collection<SpeakerReport> speakers, Set<String> expected, int nodes, long nanos) {
    Set<String> names = speakers.stream().map(SpeakerReport::node).collect(Collectors.toSet());
    return early.update(names, expected, nodes, plan, nanos);
  }

  /** Returns whether no allocator has made a plan in this cluster yet. */
  public boolean hasNoPlanYet() {
    return plan.version().equals(PlanVersion.NONE);
  }

  /**
   * Computes the next plan, and publishes it if it differs from the current one.
   *
   * @param input the input of placement, whose previous plan must be {@link #plan()}
   * @param routed the addresses that are announced over BGP, which the plan may also list as
   *     targets for the speakers' probes
   */
  public PlacementResult place(PlacementInput input, List<RoutedAddress> routed, long nanos) {
    PlacementResult placed = Placement.place(input, settings, nextVersion());
    PlacementResult withUnreachableOwners =
        UnreachableOwners.keep(placed, input, missingSpeakers.get(), settings);
    OwnersWithoutSpeaker corrected =
        OwnersWithoutSpeaker.correct(
            placed, withUnreachableOwners, input, speakersDown.get(), settings);
    PlacementResult placement = corrected.result();
    stablePods.update(placement.nodesWithLocalPods(), nanos);
    for (IpAddress address : input.unserved().keySet()) {
      plan.assignment(address)
          .flatMap(Assignment::owner)
          .ifPresent(owner -> stablePods.avoid(address, owner.node()));
    }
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

  /**
   * Predicts which Services would not be announced if they had the addresses in {@code input}. This
   * neither changes nor publishes the plan.
   */
  public Map<ServiceKey, Unannounced> preview(PlacementInput input) {
    return Placement.place(input, settings, nextVersion()).unannouncedServices();
  }

  /**
   * Returns the version for the next plan. It has the Lease's term number if that is higher than
   * the current plan's. Otherwise it continues the current plan's sequence, since speakers ignore a
   * plan with a lower version.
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
