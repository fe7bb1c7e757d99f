package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.report.MissingConfiguration;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.placement.history.LocalTraffic;
import io.herald.placement.incremental.PassCheck;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of {@link AllocatorActor}, without Akka, so that the simulation runs it too. Most
 * messages only update its inputs and request an <em>allocation pass</em>, which decides again for
 * the Services that have changed. <b>{@link PassRunner} runs the passes.</b> The same messages are
 * handled in every {@link AllocatorState}. Not thread-safe.
 */
public final class AllocatorCore {
  private static final Logger log = LoggerFactory.getLogger(AllocatorCore.class);

  /** Sent by the supervisor when the Lease may have been acquired, renewed or lost. */
  public enum CheckLease implements AllocatorCommand {
    NOW
  }

  /**
   * Delivers the replicated plan to the allocator. The first message has the plan that existed when
   * the actor started, and later ones have the newer plans of other allocators.
   */
  public record PlanReceived(Plan plan) implements AllocatorCommand {}

  public record SpeakersChanged(SpeakerWatch.Speakers speakers) implements AllocatorCommand {}

  public record NodeHealthChanged(NodeView view) implements AllocatorCommand {}

  record RoutingChanged(RoutingActor.State state) implements AllocatorCommand {}

  /** What the speakers report about DHCP leases and IPv6 prefixes, for the dynamic pools. */
  record PoolsReported(Map<String, PoolReport> reports) implements AllocatorCommand {}

  /** A timer message to ask a node's kube-proxy again whether it sends traffic to a new pod. */
  private record CheckProxy(LocalTraffic.ProxyCheck check) implements AllocatorCommand {}

  private record ProxyChecked(LocalTraffic.ProxyCheck check, boolean serves)
      implements AllocatorCommand {}

  private record StatusWritten(StatusUpdate update, StatusResult result)
      implements AllocatorCommand {}

  public record NodeRulesPlanned(NodeRulesCore.Report report) implements AllocatorCommand {}

  /** The size of the plan's largest message, as a fraction of the size that Akka can send. */
  record PlanSizeMeasured(double share) implements AllocatorCommand {}

  // The messages from other speakers (Announced, Conflict and AddressProbed) are declared in
  // AllocatorCommand. The watch of the API server and the timers declare their own.

  /** The interval for polling a kube-proxy that does not send traffic to a new pod yet. */
  private static final Duration PROXY_POLL_INTERVAL = Duration.ofMillis(100);

  private final Inbox<AllocatorCommand> inbox;
  private final AllocatorEnvironment environment;
  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final AllocatorPorts ports;

  private final SnapshotWatch watch;
  private final AllocatorInputs inputs;
  private final ReportedClaims claims;
  private final Quarantine quarantine;
  private final PoolTracker dynamicPools = new PoolTracker();

  private final WriteBacklog backlog = new WriteBacklog();
  private final PassSchedule schedule;
  private final PassRunner passes;
  private final ServiceReconciler reconciler;

  private final AllocatorReporter reporter;
  private final AddressBookKeeper addressBook;
  private final StatusPublisher status;

  /** False while the other speakers are told that this allocator does not hold the Lease. */
  private boolean listedAsHolder = true;

  /**
   * Creates an allocator, which begins to watch the API server.
   *
   * @param api a connection to the API server that holds the Lease, or contends for it
   * @param view the current health of the nodes
   */
  public AllocatorCore(
      Inbox<AllocatorCommand> inbox,
      AllocatorEnvironment environment,
      AllocatorSettings settings,
      KubernetesApi api,
      AllocatorPorts ports,
      NodeView view) {
    this.inbox = inbox;
    this.environment = environment;
    this.settings = settings;
    this.api = api;
    this.ports = ports;
    inputs = new AllocatorInputs(inbox::nanoTime, view);
    PassCheck check = environment.newCheck();
    schedule = new PassSchedule(inbox, environment::cpuTime, backlog, check);
    quarantine = new Quarantine(inbox::nanoTime, settings.quarantine());
    claims = new ReportedClaims(api::publish);
    reconciler =
        new ServiceReconciler(
            settings,
            this::writeStatus,
            api::publish,
            environment::publishRoutes,
            environment::publishPlan,
            claims,
            check);
    addressBook =
        new AddressBookKeeper(
            api, inbox, reconciler.claimBook(), reconciler.foreignBook(), reconciler.moves());
    var lastDecision = new LastDecision();
    reporter = new AllocatorReporter(settings, api, inputs, lastDecision, inbox::nanoTime);
    watch = new SnapshotWatch(api, inbox::post, environment.lastValidConfiguration());

    var parts =
        new AllocatorParts(
            settings,
            api,
            ports,
            watch,
            inputs,
            quarantine,
            dynamicPools,
            schedule,
            check,
            reconciler,
            addressBook,
            reporter,
            lastDecision);
    status = new StatusPublisher(parts);
    passes = new PassRunner(parts, status, inbox, environment);
  }

  /** Tells the other speakers whether the Lease is held, and begins to read the address book. */
  public void start() {
    updateLeaseListing();
    addressBook.read();
    passes.publishStatus();
  }

  public void stop() {
    watch.stop();
  }

  /** Handles one message. A message of an unknown type is ignored. */
  public void handle(AllocatorCommand message) {
    if (message == CheckLease.NOW) {
      onCheckLease();
    } else if (message instanceof SnapshotWatch.Changed changed) {
      onClusterChanged(changed);
    } else if (message instanceof SnapshotWatch.Reachable changed) {
      onApiReachable(changed);
    } else if (message instanceof AddressBookKeeper.Read read) {
      onAddressBookRead(read);
    } else if (message instanceof MetalLbOwners.Read read) {
      passes.onMetalLbOwners(read);
    } else if (message instanceof PlanReceived received) {
      onPlanReceived(received);
    } else if (message instanceof SpeakersChanged changed) {
      onSpeakersChanged(changed);
    } else if (message instanceof NodeHealthChanged changed) {
      onNodeHealthChanged(changed);
    } else if (message instanceof RoutingChanged changed) {
      onRoutingChanged(changed);
    } else if (message instanceof PoolsReported reported) {
      onPoolsReported(reported);
    } else if (message instanceof CheckProxy due) {
      onCheckProxy(due);
    } else if (message instanceof ProxyChecked answer) {
      onProxyChecked(answer);
    } else if (message instanceof Announced announced) {
      onAnnounced(announced);
    } else if (message instanceof Conflict conflict) {
      onConflict(conflict);
    } else if (message instanceof AddressProbed result) {
      onAddressProbed(result);
    } else if (message instanceof StatusWritten written) {
      onStatusWritten(written);
    } else if (message instanceof NodeRulesPlanned planned) {
      onNodeRulesPlanned(planned);
    } else if (message instanceof PlanSizeMeasured measured) {
      onPlanSizeMeasured(measured);
    } else if (message instanceof PassSchedule.Due due) {
      onDue(due);
    }
  }

  private void onCheckLease() {
    watch.restartIfAcquired();
    addressBook.read();
    updateLeaseListing();
  }

  private void onClusterChanged(SnapshotWatch.Changed changed) {
    Optional<ClusterSnapshot> snapshot = watch.take(changed);
    if (snapshot.isPresent()) {
      inputs.updateSnapshot(snapshot.get()).forEach(this::checkProxy);
      reporter.reportProblems();
      schedule.request();
    }
  }

  private void onApiReachable(SnapshotWatch.Reachable changed) {
    if (watch.isCurrent(changed)) {
      if (inputs.updateApiReachable(changed.reachable())) {
        passes.publishStatus();
      }
      schedule.request();
    }
  }

  private void onAddressBookRead(AddressBookKeeper.Read read) {
    addressBook.onRead(read);
    schedule.request();
  }

  private void onPlanReceived(PlanReceived received) {
    passes.continueFrom(received.plan());
  }

  private void onSpeakersChanged(SpeakersChanged changed) {
    inputs.updateSpeakers(changed.speakers());
    claims.retainNodes(inputs.speakers().keySet());
    reporter.reportSpeakers();
    schedule.request();
  }

  private void onNodeHealthChanged(NodeHealthChanged changed) {
    switch (inputs.updateNodes(changed.view())) {
      case IMMEDIATE_PASS -> passes.runPass();
      case THROTTLED_PASS -> schedule.request();
      case NO_PASS -> {}
    }
  }

  private void onRoutingChanged(RoutingChanged changed) {
    if (inputs.updateRouting(changed.state())) {
      schedule.request();
    }
    reporter.reportProblems();
    passes.updateStatusResources();
  }

  private void onPoolsReported(PoolsReported changed) {
    inputs.updatePoolReports(changed.reports());
    schedule.request();
  }

  private void onCheckProxy(CheckProxy due) {
    checkProxy(due.check());
  }

  private void onProxyChecked(ProxyChecked answer) {
    if (inputs.recordProxyAnswer(answer.check(), answer.serves())) {
      schedule.request();
    } else {
      inbox.startSingleTimer(new CheckProxy(answer.check()), PROXY_POLL_INTERVAL);
    }
  }

  /**
   * Records a node's report that it announces addresses. If the node has taken an address over and
   * the plan does not show that yet, this requests an allocation pass to update the plan.
   */
  private void onAnnounced(Announced announced) {
    if (passes.hasReadClusterAndPlan()) {
      for (Claim claim : announced.claims()) {
        claims.onAnnounced(claim, passes.plan(), inputs.snapshot().orElseThrow());
      }
      if (announced.claims().stream().anyMatch(Claim::provisional)) {
        schedule.requestLater();
      }
    }
  }

  /**
   * Reports that another host uses a Service's address, and quarantines the address if Herald has
   * not announced it yet. An address that is announced already stays with its Service.
   */
  private void onConflict(Conflict conflict) {
    // Ignore the conflict if the other host is one of Herald's nodes. A speaker that has just
    // joined may not know that node's MAC address yet.
    if (!conflict.announced() && inputs.isSpeaker(conflict.mac())) {
      return;
    }
    if (passes.hasReadClusterAndPlan()) {
      claims.onConflict(conflict, passes.plan(), inputs.snapshot().orElseThrow());
    }
    // Quarantine an announced address too if its DHCP lease has expired, because the DHCP server
    // may have given it to the other host.
    if (!conflict.announced()
        || (dynamicPools.isExpired(conflict.address(), inbox.now())
            && !inputs.isSpeaker(conflict.mac()))) {
      quarantine.add(conflict);
      schedule.request();
    }
  }

  private void onAddressProbed(AddressProbed result) {
    if (quarantine.recordProbe(result)) {
      schedule.request();
    }
  }

  private void onStatusWritten(StatusWritten written) {
    backlog.finishWrite();
    if (reconciler.onWriteResult(written.update(), written.result(), inbox.nanoTime())) {
      schedule.request();
    }
  }

  private void onNodeRulesPlanned(NodeRulesPlanned planned) {
    if (reconciler.recordNodeRules(planned.report())) {
      schedule.request();
    }
  }

  private void onPlanSizeMeasured(PlanSizeMeasured measured) {
    status.recordPlanSize(measured.share());
  }

  private void onDue(PassSchedule.Due due) {
    switch (due) {
      case REQUESTED_PASS -> schedule.runRequested(passes::runPass);
      case PERIODIC_PASS -> schedule.runPeriodic(this::runPeriodicPass);
      case FIRST_PLACEMENT -> passes.runFirstPlacement();
      case DELAYED_REQUEST -> schedule.request();
      case PROBES -> {
        passes.scheduleProbes();
        environment.probe(quarantine, passes.awaitedAddresses(), inputs.speakers());
      }
      case REPORT -> passes.updateStatusResources();
    }
  }

  /**
   * Runs the allocation pass that is due once per {@code PassSchedule.RESYNC_INTERVAL}, and the
   * work that needs no faster reaction.
   */
  private void runPeriodicPass() {
    Optional<ClusterSnapshot> snapshot = inputs.snapshot();
    snapshot.ifPresent(read -> environment.retainSpeakers(read.nodes().keySet()));
    addressBook.read();
    passes.runPass();
    if (watch.mayAllocate() && snapshot.isPresent()) {
      // Report a missing configuration on the Services only in a periodic pass, because users often
      // apply a Service and the configuration together, and the Service may arrive first.
      reporter.reportServices(snapshot.get());
      if (!inputs.isConfigured() && passes.hasNoPlanYet()) {
        MissingConfiguration.unannouncedWrites(snapshot.get(), settings::manages)
            .forEach(this::writeStatus);
      }
    }
  }

  private void updateLeaseListing() {
    if (listedAsHolder != api.lease().isHeld()) {
      listedAsHolder = !listedAsHolder;
      log.info(
          listedAsHolder
              ? "the allocator holds the Lease, and allocates addresses"
              : "the allocator does not hold the Lease, and only places existing addresses");
      environment.listAsHolder(listedAsHolder);
      schedule.request();
    }
  }

  private void writeStatus(StatusUpdate update) {
    backlog.beginWrite();
    api.writeStatus(update)
        .whenComplete(
            (result, failure) ->
                inbox.post(
                    new StatusWritten(
                        update,
                        result == null
                            ? new StatusResult.Failed(String.valueOf(failure))
                            : result)));
  }

  private void checkProxy(LocalTraffic.ProxyCheck check) {
    ports
        .proxies()
        .servesAll(check)
        .whenComplete(
            (serves, failure) -> inbox.post(new ProxyChecked(check, Boolean.TRUE.equals(serves))));
  }
}
