package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.api.ClusterListener;
import io.herald.actors.api.ConfigurationReport;
import io.herald.actors.api.KubernetesApi;
import io.herald.actors.api.StatusResult;
import io.herald.actors.api.StatusUpdate;
import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeList;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.pace.CpuThrottle;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.NodeListReplica;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.ServiceCondition;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.MultiAddressGate;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.observation.LocalTraffic;
import io.herald.allocator.observation.ObservedNodes;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.plan.PlacementStart;
import io.herald.allocator.plan.PlanPublisher;
import io.herald.allocator.plan.Planner;
import io.herald.allocator.report.NodeReports;
import io.herald.allocator.report.ProblemReports;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.report.StatusReports;
import io.herald.allocator.report.Unconfigured;
import io.herald.allocator.routing.RoutingTerm;
import io.herald.allocator.spread.SpreadInput;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term of the allocator, from gaining the Lease to losing it. It opens its own watch, so it
 * reads every Service after it gained the Lease, and it reads the plan of earlier terms. Then each
 * change of the cluster, the speakers or the claims leads to one pass of allocation and placement.
 */
final class AllocatorTerm {

  private static final Logger log = LoggerFactory.getLogger(AllocatorTerm.class);

  /**
   * The delay before the plan is updated after a takeover. The update is not urgent, and thousands
   * of takeovers are then handled in one pass that does not slow them down.
   */
  private static final Duration TAKEOVER_DELAY = Duration.ofSeconds(1);

  /** The interval of periodic passes, which end quarantines and retry failed writes. */
  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(5);

  /** The interval for polling a kube-proxy that does not send traffic to a new pod yet. */
  private static final Duration PROXY_POLL_INTERVAL = Duration.ofMillis(100);

  private enum SnapshotChanged implements AllocatorCommand {
    INSTANCE
  }

  private record Reachable(boolean reachable) implements AllocatorCommand {}

  private record Speakers(SpeakerWatch.Live live) implements AllocatorCommand {}

  private record Nodes(NodeView view) implements AllocatorCommand {}

  private record Previous(Plan plan) implements AllocatorCommand {}

  private record CheckProxy(LocalTraffic.ProxyCheck check) implements AllocatorCommand {}

  private record ProxyChecked(LocalTraffic.ProxyCheck check, boolean serves)
      implements AllocatorCommand {}

  private record Routed(RoutingTerm.State state) implements AllocatorCommand {}

  private record PlanSizeMeasured(double share) implements AllocatorCommand {}

  private record Spread(Map<ServiceKey, ServiceCondition> conditions) implements AllocatorCommand {}

  private record StatusWritten(StatusUpdate update, StatusResult result)
      implements AllocatorCommand {}

  private enum Pass implements AllocatorCommand {
    NOW,
    PERIODIC,
    AFTER_WAIT,
    /** A node has started or stopped failing a check. */
    AFTER_CHECK,
    /** A standby has taken over. */
    DELAYED,
    /** A status report was delayed by the rate limit. */
    REPORT
  }

  private final ActorContext<AllocatorCommand> context;
  private final TimerScheduler<AllocatorCommand> timers;
  private final AllocatorSettings settings;
  private final AllocatorPorts ports;
  private final long term;
  private final KubernetesApi api;
  private final ActorRef<SpeakerWatch.Command> speakerWatch;
  private final ActorRef<PlanPublisher.Command> publisher;
  private final ActorRef<RoutingTerm.Command> routing;
  private final ActorRef<SpreadTerm.Command> spreadTerm;
  private final Quarantine quarantine;
  private final ReportedClaims reportedClaims;
  private final LocalTraffic localTraffic = new LocalTraffic();
  private final ObservedNodes observedNodes = new ObservedNodes();
  private final Decisions decisions;
  private final PlacementStart start = new PlacementStart();
  private final StatusReports reports;
  private final NodeReports nodes;
  private final ProblemReports problems;
  private final Unconfigured unconfigured;
  private final NodeListReplica nodeList;

  /** Only the newest snapshot is kept, so that none pile up during a long pass. */
  private final AtomicReference<@Nullable ClusterSnapshot> latestSnapshot = new AtomicReference<>();

  private @Nullable ClusterSnapshot snapshot;
  private @Nullable Planner planner;
  private Map<String, SpeakerReport> speakers = Map.of();
  private SpeakerWatch.Live speakerState = SpeakerWatch.Live.NONE;
  private NodeView view;
  private boolean reachable;
  private boolean passDue;
  private RoutingTerm.State routingState = RoutingTerm.State.NONE;
  private double planMessageShare;
  private final CpuThrottle throttle = new CpuThrottle(System.nanoTime());
  private final WriteBacklog backlog = new WriteBacklog();
  private Decisions.Outcome outcome = Decisions.Outcome.NOTHING;
  private AllocatorStatus status;

  private AllocatorTerm(
      ActorContext<AllocatorCommand> context,
      TimerScheduler<AllocatorCommand> timers,
      AllocatorSettings settings,
      KubernetesApi api,
      AllocatorPorts ports,
      long term) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.api = api;
    this.ports = ports;
    this.term = term;
    quarantine = new Quarantine(System::nanoTime, settings.quarantine());
    status = AllocatorStatus.waiting(term);
    reportedClaims = new ReportedClaims(api::publish);
    reports = new StatusReports(api::report, System.nanoTime());
    nodes = new NodeReports(api::publish);
    problems = new ProblemReports(api::publish, settings.node());
    unconfigured = new Unconfigured(api::publish, settings.node());
    nodeList = new NodeListReplica(context.getSystem());
    ActorRef<AllocatorCommand> self = context.getSelf();
    api.watch(
        new ClusterListener() {
          @Override
          public void onSnapshot(ClusterSnapshot seen) {
            if (latestSnapshot.getAndSet(seen) == null) {
              self.tell(SnapshotChanged.INSTANCE);
            }
          }

          @Override
          public void onReachable(boolean isReachable) {
            self.tell(new Reachable(isReachable));
          }
        });
    speakerWatch =
        spawn(
            SpeakerWatch.create(context.messageAdapter(SpeakerWatch.Live.class, Speakers::new)),
            "speakers");
    routing =
        spawn(
            RoutingTerm.create(
                term, api, context.messageAdapter(RoutingTerm.State.class, Routed::new)),
            "routing");
    spreadTerm =
        spawn(
            SpreadTerm.create(term, settings, conditions -> self.tell(new Spread(conditions))),
            "spreading");
    NodeFeed feed = NodeFeed.of(context.getSystem());
    view = feed.current();
    feed.subscribe(context.messageAdapter(NodeView.class, Nodes::new));
    Cluster cluster = Cluster.get(context.getSystem());
    decisions =
        new Decisions(
            settings,
            this::write,
            api::publish,
            routing::tell,
            () -> multiAddressGate(cluster),
            reportedClaims);
    publisher =
        spawn(
            PlanPublisher.create(
                plan -> self.tell(new Previous(plan)),
                share -> self.tell(new PlanSizeMeasured(share))),
            "plan");
    context.getSystem().receptionist().tell(Receptionist.register(AllocatorRelay.ACTING, self));
    timers.startTimerWithFixedDelay(Pass.PERIODIC, RESYNC_INTERVAL);
    publishStatus(Decisions.Outcome.NOTHING);
  }

  /** Spawns and watches a child. Its termination is not handled, so it fails the term too. */
  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> part = context.spawn(behavior, name);
    context.watch(part);
    return part;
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

  /** Creates the term; {@code api} must hold the Lease and must not be watching yet. */
  static Behavior<AllocatorCommand> create(
      AllocatorSettings settings, KubernetesApi api, AllocatorPorts ports, long term) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new AllocatorTerm(context, timers, settings, api, ports, term).receive()));
  }

  private Behavior<AllocatorCommand> receive() {
    return Behaviors.receive(AllocatorCommand.class)
        .onMessageEquals(SnapshotChanged.INSTANCE, this::onSnapshot)
        .onMessage(Reachable.class, this::onReachable)
        .onMessage(Speakers.class, this::onSpeakers)
        .onMessage(Nodes.class, this::onNodes)
        .onMessage(Previous.class, this::onPrevious)
        .onMessage(PlanSizeMeasured.class, this::onPlanSizeMeasured)
        .onMessage(Routed.class, this::onRouted)
        .onMessage(CheckProxy.class, due -> checkProxy(due.check()))
        .onMessage(ProxyChecked.class, this::onProxyChecked)
        .onMessage(
            Spread.class,
            spread -> decisions.spread(spread.conditions()) ? schedulePass() : Behaviors.same())
        .onMessage(StatusWritten.class, this::onStatusWritten)
        .onMessage(Announced.class, this::onAnnounced)
        .onMessage(Conflict.class, this::onConflict)
        .onMessage(Pass.class, this::onPass)
        .onMessageEquals(Allocator.Heartbeat.REQUESTED, this::onHeartbeat)
        .build();
  }

  private Behavior<AllocatorCommand> onHeartbeat() {
    ports.health().heartbeat();
    return Behaviors.same();
  }

  // ---- inputs

  private Behavior<AllocatorCommand> onSnapshot() {
    snapshot = Objects.requireNonNull(latestSnapshot.getAndSet(null));
    nodeList.publish(NodeList.of(term, snapshot.nodes().values()));
    problems.report(problems(snapshot), snapshot.configuration().isPresent());
    localTraffic.update(snapshot, speakers, System.nanoTime()).forEach(this::checkProxy);
    return schedulePass();
  }

  private Behavior<AllocatorCommand> onRouted(Routed changed) {
    boolean decides = !changed.state().routers().equals(routingState.routers());
    routingState = changed.state();
    if (snapshot != null) {
      problems.report(problems(snapshot), snapshot.configuration().isPresent());
    }
    report();
    return decides ? schedulePass() : Behaviors.same();
  }

  private List<ConfigurationProblem> problems(ClusterSnapshot now) {
    return Stream.concat(now.problems().stream(), routingState.problems().stream()).toList();
  }

  private Behavior<AllocatorCommand> checkProxy(LocalTraffic.ProxyCheck check) {
    context.pipeToSelf(
        ports.proxies().serves(check.host(), check.port()),
        (serves, failure) -> new ProxyChecked(check, Boolean.TRUE.equals(serves)));
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onProxyChecked(ProxyChecked answer) {
    if (localTraffic.answered(answer.check(), answer.serves(), System.nanoTime())) {
      return schedulePass();
    }
    timers.startSingleTimer(answer.check(), new CheckProxy(answer.check()), PROXY_POLL_INTERVAL);
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onReachable(Reachable changed) {
    if (changed.reachable() != reachable) {
      reachable = changed.reachable();
      log.info(
          reachable
              ? "API server answers"
              : "API server does not answer: continuing with the last known state");
      publishStatus(outcome);
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onSpeakers(Speakers changed) {
    SpeakerWatch.Live live = changed.live();
    speakers = Map.copyOf(live.reports());
    if (!live.missingSpeakers().keySet().equals(speakerState.missingSpeakers().keySet())) {
      log.atInfo()
          .addKeyValue("nodes", live.missingSpeakers().keySet())
          .log("unreachable speakers keep their addresses until a standby takes over");
    }
    speakerState = live;
    reportedClaims.retainNodes(speakers.keySet());
    nodes.report(speakers.values());
    return schedulePass();
  }

  private Behavior<AllocatorCommand> onNodes(Nodes changed) {
    NodeView before = view;
    view = changed.view();
    if (!view.failures().equals(before.failures())) {
      // This pass is not throttled, because clients lose requests until the plan changes.
      return onPass(Pass.AFTER_CHECK);
    }
    return speakerState.missingOnLiveNodes(view).equals(speakerState.missingOnLiveNodes(before))
            && view.down().equals(before.down())
        ? Behaviors.same()
        : schedulePass();
  }

  /** Called at the start, and when a speaker from another cluster has brought a newer plan. */
  private Behavior<AllocatorCommand> onPrevious(Previous previous) {
    Plan plan = previous.plan();
    if (planner != null && !plan.version().isAfter(planner.plan().version())) {
      return Behaviors.same();
    }
    if (plan.version().term() >= term && plan.version().term() < PlanVersion.LAST_TERM) {
      // Otherwise two allocators could publish the same version, and the old plan might win.
      log.atWarn()
          .addKeyValue("version", plan.version())
          .addKeyValue("term", term)
          .log("the plan is not of an earlier term: reacquiring the Lease with a higher term");
      api.lease().restartAbove(plan.version().term());
      return Behaviors.same();
    }
    log.atInfo()
        .addKeyValue("version", plan.version())
        .addKeyValue("addresses", plan.assignments().size())
        .log("took over the plan");
    planner =
        new Planner(
            term,
            plan,
            settings.placement(),
            () -> speakerState.missingSpeakers().keySet(),
            () -> speakerState.missingOnLiveNodes(view),
            next -> publisher.tell(new PlanPublisher.Publish(next)),
            api::publish);
    return schedulePass();
  }

  private Behavior<AllocatorCommand> onPlanSizeMeasured(PlanSizeMeasured measured) {
    planMessageShare = measured.share();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onStatusWritten(StatusWritten written) {
    backlog.writeFinished();
    return decisions.onWriteResult(written.update(), written.result(), System.nanoTime())
        ? schedulePass()
        : Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAnnounced(Announced announced) {
    if (snapshot != null && planner != null) {
      for (Claim claim : announced.claims()) {
        reportedClaims.onAnnounced(claim, planner.plan(), snapshot);
      }
      if (announced.claims().stream().anyMatch(Claim::provisional)
          && !timers.isTimerActive(Pass.DELAYED)) {
        timers.startSingleTimer(Pass.DELAYED, TAKEOVER_DELAY);
      }
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onConflict(Conflict conflict) {
    // A speaker that has just joined may lack another's report, and mistake it for a foreign host.
    if (!conflict.announced()
        && speakers.values().stream()
            .flatMap(report -> report.links().stream())
            .anyMatch(link -> link.macs().anyMatch(conflict.mac()::equals))) {
      return Behaviors.same();
    }
    if (snapshot != null && planner != null) {
      reportedClaims.onConflict(conflict, planner.plan(), snapshot);
    }
    if (!conflict.announced()) {
      quarantine.add(conflict.address(), new Occupant(conflict.mac(), Optional.empty()));
      return schedulePass();
    }
    return Behaviors.same();
  }

  /** Schedules a pass after the queued messages, so that a burst of changes causes one pass. */
  private Behavior<AllocatorCommand> schedulePass() {
    if (!passDue) {
      passDue = true;
      Duration pause = backlog.delay(throttle.requiredPause(System.nanoTime()));
      if (pause.isZero()) {
        context.getSelf().tell(Pass.NOW);
      } else {
        timers.startSingleTimer(Pass.NOW, pause);
      }
    }
    return Behaviors.same();
  }

  // ---- decisions

  private Behavior<AllocatorCommand> onPass(Pass pass) {
    if (pass == Pass.REPORT) {
      report();
      return Behaviors.same();
    }
    if (pass == Pass.DELAYED) {
      return schedulePass();
    }
    if (pass == Pass.AFTER_WAIT) {
      start.waitIsOver();
    }
    if (pass == Pass.PERIODIC && snapshot != null) {
      speakerWatch.tell(new SpeakerWatch.Nodes(snapshot.nodes().keySet()));
    }
    passDue &= pass != Pass.NOW;
    long begun = System.nanoTime();
    long cpu = CpuThrottle.cpuTime();
    boolean held = api.lease().isHeld();
    if (snapshot == null || planner == null || snapshot.configuration().isEmpty()) {
      publishStatus(Decisions.Outcome.NOTHING);
    } else if (held) {
      decide(
          observedNodes.addTo(
              localTraffic.withoutUnverified(snapshot),
              speakerState.links(),
              view.failures(),
              speakers.values()),
          planner);
    } else {
      // The Lease is either renewed late, or its loss is reported soon.
      publishStatus(outcome);
      timers.startSingleTimer(Pass.DELAYED, TAKEOVER_DELAY);
    }
    if (snapshot != null && held) {
      nodes.reportChecks(view, snapshot.nodes().keySet(), speakers.keySet());
      api.reportConfiguration(
          new ConfigurationReport(
              speakers.keySet(), snapshot.nodes().keySet(), problems(snapshot)));
      if (pass == Pass.PERIODIC) {
        // This waits for a periodic pass, since the configuration may be applied with the Service.
        unconfigured.update(
            snapshot, service -> Allocation.isOurs(service, settings.loadBalancerClass()));
      }
    }
    // Periodic passes are not counted. Otherwise, where a pass takes a second, they would leave no
    // CPU budget for any other pass.
    if (pass == Pass.NOW) {
      throttle.recordPass(begun, CpuThrottle.cpuTime() - cpu, System.nanoTime());
    }
    return Behaviors.same();
  }

  private void decide(ClusterSnapshot now, Planner plans) {
    quarantine.update(now, speakers.values());
    nodes.reportKubeProxies(now.nodes().values());
    Decisions.Outcome next =
        decisions.decide(
            now,
            plans,
            speakers.values(),
            mayPlace(now, plans),
            routingState.routers(),
            quarantine.addresses(),
            System.nanoTime());
    publishStatus(next);
    if (start.hasStarted()) {
      Map<String, SpeakerReport> all = new HashMap<>(speakerState.missingSpeakers());
      all.putAll(speakers);
      spreadTerm.tell(
          new SpreadTerm.Update(
              new SpreadInput(now, all, view.down(), plans.observedPlan(), next.routed())));
    }
    report();
  }

  /** Reports only this term's own plan, since the previous one may name speakers that are gone. */
  private void report() {
    if (planner != null
        && start.hasStarted()
        && reports.update(planner.observedPlan(), routingState, status.pools(), System.nanoTime())
        && !timers.isTimerActive(Pass.REPORT)) {
      timers.startSingleTimer(Pass.REPORT, StatusReports.INTERVAL);
    }
  }

  /** Whether a plan may be made. If not yet, starts the timer that ends the wait. */
  private boolean mayPlace(ClusterSnapshot now, Planner plans) {
    boolean expected =
        speakerState.allReported() && (!plans.isFirst() || speakers.size() >= now.nodes().size());
    boolean places = start.mayPlace(speakers.size(), expected);
    if (!places && !speakers.isEmpty() && !timers.isTimerActive(Pass.AFTER_WAIT)) {
      timers.startSingleTimer(Pass.AFTER_WAIT, PlacementStart.WAIT);
    }
    return places;
  }

  private void write(StatusUpdate update) {
    backlog.begun();
    context.pipeToSelf(
        api.writeStatus(update),
        (result, failure) ->
            new StatusWritten(
                update,
                result == null ? new StatusResult.Failed(String.valueOf(failure)) : result));
  }

  private void publishStatus(Decisions.Outcome now) {
    outcome = now;
    AllocatorStatus next =
        new AllocatorStatus(
            true,
            api.lease().isHeld(),
            term,
            reachable,
            snapshot != null && snapshot.configuration().isPresent(),
            planner == null ? Plan.EMPTY : planner.plan(),
            snapshot == null ? List.of() : snapshot.problems(),
            outcome.unassigned(),
            outcome.unannounced(),
            snapshot == null
                ? List.of()
                : decisions.pools(snapshot.configuration(), quarantine.addresses().keySet()),
            quarantine.addresses(),
            planner == null ? Map.of() : planner.moves(),
            planMessageShare);
    if (!next.equals(status)) {
      status = next;
      ports.status().accept(next);
    }
  }
}
