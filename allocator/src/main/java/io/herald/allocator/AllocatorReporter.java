package io.herald.allocator;

import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.explain.ProblemEvents;
import io.herald.allocator.report.MissingConfiguration;
import io.herald.allocator.report.NodeReports;
import io.herald.allocator.report.ProblemReports;
import io.herald.allocator.report.StatusReports;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.KubernetesApi;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Tells operators what the allocator has found, through Kubernetes events and status objects. The
 * conditions of Services are written elsewhere, by {@link ServiceReconciler}. Not thread-safe.
 */
final class AllocatorReporter {

  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final AllocatorInputs inputs;
  private final LastDecision decision;
  private final StatusReports resources;
  private final NodeReports nodes;
  private final ProblemReports problems;
  private final MissingConfiguration unconfigured;
  private final ProblemEvents events;
  private final LongSupplier nanoTime;

  AllocatorReporter(
      AllocatorSettings settings,
      KubernetesApi api,
      AllocatorInputs inputs,
      LastDecision decision,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.settings = settings;
    this.api = api;
    this.inputs = inputs;
    this.decision = decision;
    resources = new StatusReports(api::report, nanoTime.getAsLong());
    nodes = new NodeReports(api::publish);
    problems = new ProblemReports(api::publish, settings.node());
    unconfigured = new MissingConfiguration(api::publish, settings.node());
    events = new ProblemEvents(api::publish);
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

  /** Publishes events on the Services that lack a configuration or have a lasting problem. */
  void reportServices(ClusterSnapshot snapshot) {
    unconfigured.update(snapshot, settings::manages);
    decision.pass().ifPresent(pass -> events.update(pass, nanoTime.getAsLong()));
  }

  /**
   * Updates the ServiceL2Status and ServiceBGPStatus objects and the pools' statuses.
   *
   * @return whether the rate limit has held the update back, so that the caller must try again
   */
  boolean reportPlan(Plan plan, List<PoolUsage> pools) {
    return resources.update(plan, inputs.routing(), pools, nanoTime.getAsLong());
  }

  private List<ConfigurationProblem> allProblems(ClusterSnapshot snapshot) {
    return Stream.concat(snapshot.problems().stream(), inputs.routing().problems().stream())
        .toList();
  }
}
