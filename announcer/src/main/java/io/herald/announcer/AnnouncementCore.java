package io.herald.announcer;

import akka.Done;
import io.herald.announcer.ControllerCommand.ClaimChanged;
import io.herald.announcer.ControllerCommand.ClaimsReceived;
import io.herald.announcer.ControllerCommand.CompetitorSeen;
import io.herald.announcer.ControllerCommand.Connected;
import io.herald.announcer.ControllerCommand.Drain;
import io.herald.announcer.ControllerCommand.HandOverRequested;
import io.herald.announcer.ControllerCommand.HealthChanged;
import io.herald.announcer.ControllerCommand.LinksChanged;
import io.herald.announcer.ControllerCommand.PlanChanged;
import io.herald.announcer.ControllerCommand.PodTerminating;
import io.herald.announcer.ControllerCommand.Probed;
import io.herald.announcer.ControllerCommand.ReportsChanged;
import io.herald.announcer.ControllerCommand.Resume;
import io.herald.announcer.ControllerCommand.Signal;
import io.herald.announcer.ControllerCommand.WithdrawnAfterPause;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of {@link AnnouncementController}, which makes this node announce the right addresses.
 * Each message updates the facts in {@link SituationTracker}, and {@link Reconciliation} then acts
 * on the affected addresses. The class needs no actor system, so the deterministic simulation runs
 * it too. Not thread-safe.
 *
 * <p>When the actor system is replaced, the packet I/O keeps answering. The next instance starts
 * from the previous plan, reads the announced addresses from the packet I/O, and decides about each
 * as usual. Conflicts are resolved over the heartbeat sockets even before there is a cluster.
 */
public final class AnnouncementCore {

  /**
   * The interval of the controller's timer. Each tick retries unfinished decisions, and tells the
   * other speakers again about the takeovers that the plan does not show yet.
   */
  public static final Duration TICK = Duration.ofMillis(500);

  /** The address (0.0.0.0) of the announcer that only serves to start this speaker's shard. */
  private static final IpAddress PLACEHOLDER = IpAddress.first(IpFamily.IPV4);

  private static final Logger log = LoggerFactory.getLogger(AnnouncementCore.class);

  private enum Shard {
    STARTING,
    RUNNING,
    STOPPED
  }

  private final AnnouncerContext context;
  private final Runnable onReady;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;
  private final Claims claims;
  private final PeerChanges peers;
  private final StandInDuty standIn;
  private final NodeShutdown nodeShutdown;
  private final PodShutdown podShutdown;
  private Shard shard = Shard.STARTING;

  /**
   * Creates the controller's logic.
   *
   * @param onReady runs once, when this speaker's shard is running. The plan must not give this
   *     node an address before that, because no announcer could start
   */
  public AnnouncementCore(AnnouncerContext context, Runnable onReady) {
    this.context = context;
    this.onReady = onReady;
    tracker = new SituationTracker(context.node(), context.wire().announced(), context.nanoTime());
    reconciliation = new Reconciliation(context, tracker, () -> shard == Shard.RUNNING);
    claims = new Claims(context, tracker, reconciliation);
    peers = new PeerChanges(context, tracker, reconciliation, claims);
    standIn = new StandInDuty(context, tracker, peers::states);
    nodeShutdown = new NodeShutdown(tracker, context.nanoTime());
    podShutdown = new PodShutdown(context, peers::states);
  }

  public void handle(ControllerCommand command) {
    if (command instanceof Signal signal) {
      onSignal(signal);
    } else if (command instanceof HealthChanged changed) {
      peers.applyHealth(changed.health());
      standIn.update();
    } else if (command instanceof Probed probed) {
      reconciliation.applyProbeResult(probed.result().address(), probed.result());
    } else if (command instanceof ClaimChanged changed) {
      onClaimChanged(changed.claim());
    } else if (command instanceof ClaimsReceived received) {
      onClaimsReceived(received);
    } else if (command instanceof CompetitorSeen seen) {
      // Only mark as outdated the set of addresses that this speaker answers for as a stand-in. The
      // next tick recomputes it, because that scans the whole plan, and thousands of these messages
      // can arrive at once.
      claims.onCompetitorSeen(seen.address(), seen.mac());
      standIn.markOutdated();
    } else if (command instanceof HandOverRequested requested) {
      reconciliation.checkHandOver(requested.request(), requested.waiting());
    } else if (command instanceof Resume earlier) {
      tracker.resume(earlier.plan());
    } else if (command instanceof PlanChanged changed) {
      tracker.applyPlan(changed.plan()).ifPresent(this::onAssignmentsChanged);
    } else if (command instanceof ReportsChanged changed) {
      peers.applyReports(changed.reports());
      standIn.update(changed.reports());
    } else if (command instanceof LinksChanged changed) {
      updateLinks(context.links().get().with(changed.links()));
      tracker.candidacies().forEach(reconciliation::reconcile);
    } else if (command instanceof Connected connected) {
      tracker.peers().updateConnected(connected.hostPorts());
      claims.onConnected(connected.hostPorts(), standIn::claimsOfDownSpeakers);
    } else if (command instanceof WithdrawnAfterPause withdrawn) {
      withdrawn.addresses().forEach(reconciliation::reconcile);
    } else if (command instanceof PodTerminating request) {
      podShutdown.begin(request);
    } else {
      onDrain((Drain) command);
    }
  }

  private void onSignal(Signal signal) {
    switch (signal) {
      case TICK -> onTick();
      case SHARD_STARTED -> onShardStarted();
      case SHARD_STOPPED -> shard = Shard.STOPPED;
      case REANNOUNCE ->
          tracker.own().claims().forEach(claim -> context.wire().reannounce(claim.address()));
      case TELL_CHANGED -> {
        standIn.update();
        claims.tellChanged();
      }
    }
  }

  private void onAssignmentsChanged(Set<IpAddress> addresses) {
    context.wire().updatePools(tracker.plan().pools());
    context.wire().standBy(tracker.candidacies());
    addresses.forEach(reconciliation::reconcile);
    standIn.update();
  }

  private void updateLinks(OwnLinks links) {
    context.links().set(links);
    tracker.updateLinks(links);
  }

  private void onClaimChanged(Claim claim) {
    tracker.recordOwnClaim(claim);
    if (claims.recordChange(claim.address())) {
      context.out().toController(Signal.TELL_CHANGED);
    }
    reconciliation.reconcile(claim.address());
    nodeShutdown.advance();
  }

  private void onClaimsReceived(ClaimsReceived received) {
    boolean repeated = received.claims().stream().allMatch(tracker::isRepeated);
    received.claims().forEach(claim -> claims.onClaim(claim, received.viaHeartbeat()));
    peers.confirmClaimants(received.claims());
    // Recompute the addresses that this speaker answers for as a stand-in only if something has
    // changed, because that is costly. Around a partition, every speaker repeats its list of
    // announced addresses on each TICK.
    if (!repeated || standIn.isOutdated()) {
      standIn.update();
    }
  }

  private void onShardStarted() {
    if (shard == Shard.STARTING) {
      shard = Shard.RUNNING;
      onReady.run();
      tracker.candidacies().forEach(reconciliation::reconcile);
      // Report the addresses that this node kept announcing while its actor system was replaced,
      // because the allocator may no longer know about them.
      tracker.own().claims().forEach(claim -> context.out().toController(new ClaimChanged(claim)));
    }
  }

  private void onTick() {
    if (shard == Shard.STARTING) {
      requestShardStart();
    }
    standIn.update();
    reconciliation.retryPending();
    claims.repeat();
    claims.tellNewcomers(standIn::claimsOfDownSpeakers);
    podShutdown.advance();
    nodeShutdown.advance();
  }

  /**
   * Starts this speaker's shard ahead of need, so that a takeover does not depend on the shard
   * coordinator. Akka starts a shard only for its first entity, so this method starts a placeholder
   * announcer, which reports to the controller and stops again.
   */
  private void requestShardStart() {
    context
        .out()
        .toAnnouncer(
            new AnnouncerId(context.memberId(), PLACEHOLDER),
            new AnnouncerActor.Prestart(
                announcer -> {
                  announcer.tell(AnnouncerActor.Stop.INSTANCE);
                  context.out().toController(Signal.SHARD_STARTED);
                }));
  }

  private void onDrain(Drain drain) {
    log.atInfo().addKeyValue("addresses", tracker.own().claims().size()).log("draining");
    updateLinks(context.links().get().asLeaving());
    nodeShutdown.begin(() -> drain.replyTo().tell(Done.getInstance()));
    tracker.own().claims().forEach(claim -> reconciliation.reconcile(claim.address()));
    nodeShutdown.advance();
  }
}
