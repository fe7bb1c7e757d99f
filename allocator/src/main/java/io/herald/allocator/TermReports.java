package io.herald.allocator;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.explain.ProblemEvents;
import io.herald.allocator.plan.Planner;
import io.herald.allocator.report.NodeReports;
import io.herald.allocator.report.ProblemReports;
import io.herald.allocator.report.StatusReports;
import io.herald.allocator.report.Unconfigured;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators about one term, through events, status resources and {@link AllocatorStatus}. */
final class TermReports {

  private static final Logger log = LoggerFactory.getLogger(TermReports.class);

  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final TermInputs inputs;
  private final TermPlanning planning;
  private final Consumer<AllocatorStatus> listener;
  private final StatusReports resources;
  private final NodeReports nodes;
  private final ProblemReports problems;
  private final Unconfigured unconfigured;
  private final ProblemEvents events;
  private final LastDecision decision = new LastDecision();
  private boolean apiReachable;
  private double planMessageShare;
  private AllocatorStatus status;

  TermReports(
      AllocatorSettings settings,
      KubernetesApi api,
      TermInputs inputs,
      TermPlanning planning,
      Consumer<AllocatorStatus> listener) {

    this.settings = settings;
    this.api = api;
    this.inputs = inputs;
    this.planning = planning;
    this.listener = listener;
    resources = new StatusReports(api::report, System.nanoTime());
    nodes = new NodeReports(api::publish);
    problems = new ProblemReports(api::publish, settings.node());
    unconfigured = new Unconfigured(api::publish, settings.node());
    events = new ProblemEvents(api::publish);
    status = AllocatorStatus.waiting(0);
  }

  void recordPlanMessageShare(double share) {
    planMessageShare = share;
  }

  void reportApiServer(boolean reachable) {
    if (reachable != apiReachable) {
      apiReachable = reachable;
      log.info(
          reachable
              ? "API server answers"
              : "API server does not answer: continuing with the last known state");
      publishStatus();
    }
  }

  boolean isApiReachable() {
    return apiReachable;
  }

  void reportProblems() {
    List<ConfigurationProblem> all = inputs.snapshot().map(this::allProblems).orElse(List.of());
    problems.report(all, inputs.isConfigured());
    decision.recordConfiguration(all);
  }

  void reportSpeakers() {
    nodes.report(inputs.speakers().values());
  }

  void reportKubeProxies(ClusterSnapshot observed) {
    nodes.reportKubeProxies(observed.nodes().values());
  }

  void reportChecks(ClusterSnapshot snapshot) {
    decision.recordSpeakers(
        snapshot.nodes(), inputs.speakersIncludingMissing().values(), inputs.missingSpeakers());
    nodes.reportChecks(inputs.view(), snapshot.nodes().keySet(), inputs.speakers().keySet());
  }

  void reportConfiguration(ClusterSnapshot snapshot) {
    api.reportConfiguration(
        new ConfigurationReport(
            inputs.speakers().keySet(), snapshot.nodes().keySet(), allProblems(snapshot)));
  }

  void reportServices(ClusterSnapshot snapshot, Consumer<StatusUpdate> write) {
    Predicate<Service> ours = service -> Allocation.isOurs(service, settings.loadBalancerClass());
    unconfigured.update(snapshot, ours);
    decision.pass().ifPresent(pass -> events.update(pass, System.nanoTime()));
    if (!inputs.isConfigured() && planning.planner().filter(Planner::isFirst).isPresent()) {
      Unconfigured.corrections(snapshot, ours).forEach(write);
    }
  }

  /** Updates the status resources, or runs {@code ifDelayed} if the rate limit prevents it. */
  void reportPlan(Runnable ifDelayed) {
    Optional<Plan> plan = planning.ownPlan();
    if (plan.isPresent()
        && api.lease().isHeld()
        && resources.update(plan.get(), inputs.routing(), status.pools(), System.nanoTime())) {
      ifDelayed.run();
    }
  }

  void publishStatus() {
    decision.recordPass(planning.outcome().pass());
    AllocatorStatus next =
        new AllocatorStatus(
            true,
            true,
            api.lease().isHeld(),
            api.lease().term(),
            apiReachable,
            inputs.isConfigured(),
            planning.planner().map(Planner::plan).orElse(Plan.EMPTY),
            inputs.snapshot().map(ClusterSnapshot::problems).orElse(List.of()),
            planning.outcome().unassigned(),
            planning.outcome().unannounced(),
            inputs.snapshot().map(planning::pools).orElse(List.of()),
            planning.quarantined(),
            planning.planner().map(Planner::moves).orElse(Map.of()),
            planMessageShare,
            decision);
    if (!next.equals(status)) {
      status = next;
      listener.accept(next);
    }
  }

  private List<ConfigurationProblem> allProblems(ClusterSnapshot snapshot) {
    return Stream.concat(snapshot.problems().stream(), inputs.routing().problems().stream())
        .toList();
  }
}
