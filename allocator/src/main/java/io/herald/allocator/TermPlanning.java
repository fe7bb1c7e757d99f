package io.herald.allocator;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.replication.Members;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.MultiAddressGate;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.observation.Cordons;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.plan.PlacementStart;
import io.herald.allocator.plan.Planner;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.routing.RoutingTerm;
import io.herald.allocator.spread.SpreadInput;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolFacts;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the plan through one term: it adopts the previous plan, and feeds {@link Decisions} with
 * the inputs, claims and conflicts that lead to the next.
 */
final class TermPlanning {

  private static final Logger log = LoggerFactory.getLogger(TermPlanning.class);

  /** Where the results of a pass go. */
  record Outputs(
      Consumer<StatusUpdate> statuses,
      Consumer<Plan> plans,
      Consumer<RoutingTerm.Decided> routes,
      Consumer<SpreadInput> spreading,
      Consumer<PoolDemand> pools) {}

  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final TermInputs inputs;
  private final Outputs outputs;
  private final PassSchedule schedule;
  private final Quarantine quarantine;
  private final ReportedClaims claims;
  private final Decisions decisions;
  private final PoolTracker networkPools = new PoolTracker();
  private final Cordons cordons = new Cordons();
  private final PlacementStart start = new PlacementStart();
  private Optional<Planner> planner = Optional.empty();
  private Decisions.Outcome outcome = Decisions.Outcome.NOTHING;

  TermPlanning(
      AllocatorSettings settings,
      KubernetesApi api,
      Cluster cluster,
      TermInputs inputs,
      Outputs outputs,
      PassSchedule schedule) {

    this.settings = settings;
    this.api = api;
    this.inputs = inputs;
    this.outputs = outputs;
    this.schedule = schedule;
    quarantine = new Quarantine(System::nanoTime, settings.quarantine());
    claims = new ReportedClaims(api::publish);
    decisions =
        new Decisions(
            settings,
            outputs.statuses(),
            api::publish,
            outputs.routes(),
            () -> multiAddressGate(cluster),
            claims);
  }

  /** Called at the start, and when another allocator has made a newer plan. */
  void adopt(Plan plan) {
    if (planner.isPresent() && !plan.version().isAfter(planner.get().plan().version())) {
      return;
    }
    if (plan.version().term() < PlanVersion.LAST_TERM) {
      // The holder's plans should win over those that others made without the Lease.
      api.lease().raiseTermAbove(plan.version().term());
    }
    log.atInfo()
        .addKeyValue("version", plan.version())
        .addKeyValue("addresses", plan.assignments().size())
        .log("took over the plan");

    planner =
        Optional.of(
            new Planner(
                api.lease()::term,
                plan,
                settings.placement(),
                inputs::missingSpeakers,
                inputs::missingOnLiveNodes,
                outputs.plans(),
                api::publish));
    schedule.request();
  }

  void recordClaims(List<Claim> announced) {
    if (!hasReadClusterAndPlan()) {
      return;
    }
    for (Claim claim : announced) {
      claims.onAnnounced(claim, planner.orElseThrow().plan(), inputs.snapshot().orElseThrow());
    }
    if (announced.stream().anyMatch(Claim::provisional)) {
      schedule.requestLater();
    }
  }

  void forgetClaimsOfDepartedSpeakers() {
    claims.retainNodes(inputs.speakers().keySet());
  }

  void recordConflict(Conflict conflict) {
    // A speaker that has just joined may lack another's report, and mistake it for a foreign host.
    if (!conflict.announced() && inputs.isSpeaker(conflict.mac())) {
      return;
    }
    if (hasReadClusterAndPlan()) {
      claims.onConflict(conflict, planner.orElseThrow().plan(), inputs.snapshot().orElseThrow());
    }
    // The DHCP server may have given the address of an expired lease to that host.
    if (!conflict.announced()
        || (networkPools.isExpired(conflict.address(), Instant.now())
            && !inputs.isSpeaker(conflict.mac()))) {
      quarantine.add(conflict);
      schedule.request();
    }
  }

  /** Returns the probes of quarantined addresses that are due, and schedules the next call. */
  List<Quarantine.Probe> startProbes(List<SpeakerReport> probers) {
    scheduleProbes();
    return quarantine.startProbes(outcome.awaitedAddresses(), probers);
  }

  private void scheduleProbes() {
    if (!outcome.awaitedAddresses().isEmpty()) {
      schedule.probeLater();
    }
  }

  void recordProbe(AddressProbed report) {
    if (quarantine.recordProbe(report)) {
      schedule.request();
    }
  }

  void recordWrite(StatusUpdate update, StatusResult result) {
    if (decisions.onWriteResult(update, result, System.nanoTime())) {
      schedule.request();
    }
  }

  void recordSpreading(SpreadTerm.Report report) {
    if (decisions.recordSpreading(report)) {
      schedule.request();
    }
  }

  void stopWaitingForSpeakers() {
    start.endWait();
  }

  void clearOutcome() {
    outcome = Decisions.Outcome.NOTHING;
  }

  /** Places addresses, and allocates them if permitted. Call it only if {@link #canDecide}. */
  void decide(ClusterSnapshot observed, boolean mayAllocate) {
    Planner plans = planner.orElseThrow();
    Collection<SpeakerReport> speakers = inputs.speakers().values();
    networkPools.update(observed, poolFacts(observed), mayAllocate);
    ClusterSnapshot snapshot =
        networkPools.resolve(
            settings.moveOnCordon() ? cordons.addTo(observed, plans.plan(), speakers) : observed);
    quarantine.update(snapshot, speakers);
    outcome =
        decisions.decide(
            snapshot,
            plans,
            speakers,
            mayAllocate,
            tryStartPlacing(snapshot, plans),
            inputs.routing().routers(),
            quarantine.addresses(),
            System.nanoTime());
    if (mayAllocate) {
      networkPools.settle(
          outcome.waitingForLeases(), decisions::usedAddresses, Instant.now(), System.nanoTime());
    }
    if (mayAllocate && decisions.hasDeferredConflicts()) {
      schedule.requestLater();
    }
    scheduleProbes();
    outputs.pools().accept(networkPools.demand());
    if (start.hasStarted()) {
      outputs
          .spreading()
          .accept(
              new SpreadInput(
                  snapshot,
                  inputs.speakersIncludingMissing(),
                  inputs.view().down(),
                  plans.observedPlan(),
                  outcome.routed()));
    }
  }

  private PoolFacts poolFacts(ClusterSnapshot snapshot) {
    return new PoolFacts(
        inputs.speakers().values(),
        inputs.poolReports(),
        quarantine.ofOtherHosts(),
        pool -> Allocation.holders(snapshot, pool, settings.loadBalancerClass()),
        Instant.now());
  }

  /** Returns whether a plan may be made. If not yet, starts the timer that ends the wait. */
  private boolean tryStartPlacing(ClusterSnapshot snapshot, Planner plans) {
    int speakers = inputs.speakers().size();
    boolean complete =
        inputs.haveAllReported() && (!plans.isFirst() || speakers >= snapshot.nodes().size());
    boolean places = start.tryStart(speakers, complete);
    if (!places && speakers > 0) {
      schedule.awaitFurtherSpeakers();
    }
    return places;
  }

  boolean canDecide() {
    return hasReadClusterAndPlan() && inputs.isConfigured();
  }

  private boolean hasReadClusterAndPlan() {
    return inputs.snapshot().isPresent() && planner.isPresent();
  }

  /** Empty until the plan of earlier terms has been read. */
  Optional<Planner> planner() {
    return planner;
  }

  /**
   * Empty until this term has made a plan, since the previous one may name speakers that are gone.
   */
  Optional<Plan> ownPlan() {
    return start.hasStarted() ? planner.map(Planner::observedPlan) : Optional.empty();
  }

  Decisions.Outcome outcome() {
    return outcome;
  }

  Map<IpAddress, Occupant> quarantined() {
    return quarantine.addresses();
  }

  List<PoolUsage> pools(ClusterSnapshot snapshot) {
    return decisions.pools(networkPools.resolve(snapshot).configuration(), quarantined().keySet());
  }

  /** Determines whether the members' releases support Services with several addresses. */
  private static MultiAddressGate multiAddressGate(Cluster cluster) {
    List<Member> members =
        Members.byAge(cluster.state()).stream()
            .filter(member -> member.status().equals(MemberStatus.up()))
            .toList();
    return MultiAddressGate.with(
        members.size(),
        members.stream().filter(member -> member.hasRole(MultiAddressGate.ROLE)).count());
  }
}
