package io.herald.announcer;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.LanProbeState;
import io.herald.announcer.takeover.Retirement;
import io.herald.announcer.takeover.Situation;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Takeover;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out the decisions of {@link Takeover}, by instructing the address's announcer or by
 * probing the LAN. This class runs on the thread of {@link AnnouncementController}.
 */
final class Reconciliation {

  private static final Logger log = LoggerFactory.getLogger(Reconciliation.class);

  private final AnnouncerContext context;
  private final SituationTracker tracker;
  private final BooleanSupplier shardRunning;
  private final HandOverPacing handOvers = new HandOverPacing();

  /**
   * The addresses that are decided again on each tick, because they are not in a steady state. For
   * example, a probe is running, or a hand-over or a takeover has not been confirmed.
   */
  private final Set<IpAddress> pendingAddresses = new HashSet<>();

  /**
   * The announcers that were started in advance while their addresses were being probed. The
   * command that follows the probe goes to them directly, which is faster than through Cluster
   * Sharding.
   */
  private final Map<IpAddress, ActorRef<AnnouncerCommand>> prestartedAnnouncers =
      new ConcurrentHashMap<>();

  Reconciliation(AnnouncerContext context, SituationTracker tracker, BooleanSupplier shardRunning) {
    this.context = context;
    this.tracker = tracker;
    this.shardRunning = shardRunning;
  }

  void retryPending() {
    List.copyOf(pendingAddresses).forEach(this::reconcile);
  }

  void reconcile(IpAddress address) {
    Situation situation = tracker.situation(address);
    Decision decision = Takeover.decide(situation);
    boolean steady = false;
    if (!(decision instanceof Decision.HandOver)) {
      handOvers.remove(address);
    }
    if (decision instanceof Decision.Announce planned) {
      steady = announce(situation, planned.epoch(), false, decision.reason());
    } else if (decision instanceof Decision.Provisional provisional) {
      announce(situation, provisional.epoch(), true, decision.reason());
    } else if (decision instanceof Decision.HandOver handOver) {
      handOver(situation.assignment().orElseThrow(), handOver);
    } else if (decision instanceof Decision.AnswerUntilReplaced) {
      context
          .announcedAddress(address)
          .filter(own -> !own.announcementsStopped())
          .ifPresent(own -> stopAnnouncing(address, decision.reason()));
    } else if (decision instanceof Decision.Probe) {
      probe(address, situation, decision.reason());
    } else if (decision instanceof Decision.StopAnswering) {
      steady =
          situation.ownClaim().isEmpty()
              && situation.competitor().isEmpty()
              && situation.probe() == LanProbeState.NOT_PROBED;
      if (situation.ownClaim().isPresent()
          && situation.assignment().flatMap(Assignment::owner).isEmpty()) {
        context.wire().release(address);
      }
      situation.ownClaim().ifPresent(claim -> stop(claim, decision.reason()));
      if (steady) {
        tellPrestarted(address, AnnouncerActor.Stop.INSTANCE);
      }
    }
    if (steady) {
      pendingAddresses.remove(address);
    } else {
      pendingAddresses.add(address);
    }
  }

  /**
   * Tells the address's announcer to announce it, unless this node already does so with the same
   * epoch, Services and interfaces.
   *
   * @return true if the address was already announced in that way, so that nothing was sent
   */
  private boolean announce(Situation situation, long epoch, boolean provisional, String reason) {
    Assignment planned = Retirement.ownersView(situation, situation.assignment().orElseThrow());
    Claim claim = new Claim(planned.address(), context.node(), epoch, provisional);
    boolean done =
        context
            .announcedAddress(planned.address())
            .filter(own -> own.matches(claim, planned))
            .isPresent();
    AnnouncerCommand command = new AnnouncerActor.Announce(planned, epoch, provisional, reason);
    if (!done && !tellPrestarted(planned.address(), command)) {
      send(planned.address(), command);
    }
    return done;
  }

  private boolean tellPrestarted(IpAddress address, AnnouncerCommand command) {
    ActorRef<AnnouncerCommand> announcer = prestartedAnnouncers.remove(address);
    if (announcer != null) {
      announcer.tell(command);
    }
    return announcer != null;
  }

  private void handOver(Assignment planned, Decision.HandOver decided) {
    Assignment handed =
        new Assignment(
            planned.address(), planned.services(), planned.candidates(), decided.epoch());
    // Send nothing if the target has not yet published its report, which has its cluster member ID.
    // The next tick tries again.
    tracker
        .peers()
        .memberIdOf(decided.to())
        .filter(memberId -> handOvers.tryAcquire(planned.address(), decided, context.now()))
        .ifPresent(
            memberId ->
                send(
                    planned.address(),
                    new AnnouncerActor.HandOver(handed, decided.to(), memberId)));
  }

  /**
   * Tells the local announcer to accept another speaker's hand-over, unless the request is
   * outdated.
   *
   * @param waiting the local announcer that passed the request on, if it came through Cluster
   *     Sharding
   */
  void checkHandOver(
      AnnouncerCommand.HandOverRequest request, Optional<ActorRef<AnnouncerCommand>> waiting) {
    IpAddress address = request.assignment().address();
    String sender = OtherSpeakers.hostPort(request.replyTo()).orElse("");
    if (tracker.isOutdatedHandOver(address, request.assignment().epoch(), sender)) {
      log.atInfo()
          .addKeyValue("address", address)
          .addKeyValue("sender", sender)
          .log("ignoring a hand-over: another node announces the address, or the plan lacks it");
      // Tell the announcer that passed on the outdated hand-over request, so that it can stop. Keep
      // it running if it was started in advance to announce the address after a pending probe.
      waiting
          .filter(announcer -> !announcer.equals(prestartedAnnouncers.get(address)))
          .ifPresent(announcer -> announcer.tell(AnnouncerActor.RefuseHandOver.INSTANCE));
    } else {
      context
          .out()
          .toAnnouncer(
              new AnnouncerId(context.memberId(), address),
              new AnnouncerActor.AcceptHandOver(request));
    }
  }

  /**
   * Stops the gratuitous frames for an address and lets other speakers take it, while clients still
   * get replies. This method calls the packet I/O directly instead of the announcer, because a node
   * that has lost its routes may be out of the Akka cluster.
   */
  private void stopAnnouncing(IpAddress address, String reason) {
    log.atWarn()
        .addKeyValue("address", address)
        .addKeyValue("reason", reason)
        .log("yielding the address");
    context.wire().stopAnnouncing(address);
  }

  /**
   * Makes this node stop answering for the address of {@code own}. If this speaker's shard is not
   * running, as at startup and during a shutdown, no announcer can do that, so the address is
   * withdrawn directly. Otherwise two nodes could both keep answering.
   */
  private void stop(Claim own, String reason) {
    if (shardRunning.getAsBoolean()) {
      send(own.address(), new AnnouncerActor.StopAnswering(own.epoch(), reason));
    } else {
      context.stop(own, reason);
    }
  }

  /**
   * Starts an ARP or NDP probe for the address, and starts its announcer in the meantime. This
   * method does nothing until the speakers' reports have arrived, because without their MAC
   * addresses a speaker that replies would look like a foreign host.
   */
  private void probe(IpAddress address, Situation situation, String reason) {
    if (!tracker.peers().hasReports()) {
      return;
    }
    LinkSelection links = situation.assignment().map(context::linksIn).orElse(LinkSelection.ALL);
    ProbePlan plan = probePlan(address, situation).withUnicastTo(tracker.ownersMacs(address));
    boolean urgent = situation.betterCandidates().isEmpty() && !situation.isOwnedWithoutHistory();
    if (tracker.recordProbeStart(address)) {
      // Log the probe of a takeover only at DEBUG. A dead node may leave thousands of addresses,
      // and each is logged anyway when it is announced.
      log.atLevel(urgent ? Level.DEBUG : Level.INFO)
          .addKeyValue("address", address)
          .addKeyValue("reason", reason)
          .log("probing");
    }
    prestartedAnnouncers.remove(address);
    send(
        address,
        new AnnouncerActor.Prestart(announcer -> prestartedAnnouncers.put(address, announcer)));
    context
        .wire()
        .probe(address, links, plan)
        .exceptionally(failure -> new ProbeResult.NotProbed(address, failure.toString()))
        .thenAccept(result -> context.out().toController(new ControllerCommand.Probed(result)));
  }

  private ProbePlan probePlan(IpAddress address, Situation situation) {
    if (!situation.betterCandidates().isEmpty()) {
      return ProbePlan.LAST_RESORT;
    }
    if (tracker.mayBeWithLaterOwner(address)) {
      return ProbePlan.RECHECK;
    }
    if (tracker.ownerMayLive(address)) {
      return ProbePlan.RECHECK.with(ProbePlan.Economy.SHARED);
    }
    // Probe twice if this node owns the address but knows of no earlier announcement of it. That is
    // not urgent, and a process that has just started may read a reply late. Probe only once in a
    // takeover, because clients are waiting.
    return situation.isOwnedWithoutHistory()
        ? ProbePlan.FIRST_CLAIM
        : ProbePlan.TAKEOVER.with(ProbePlan.Economy.SHARED);
  }

  /**
   * Records who answered an ARP or NDP probe for the address, and decides about the address again.
   */
  void applyProbeResult(IpAddress address, ProbeResult result) {
    tracker.recordProbeResult(address, classify(address, result));
    reconcile(address);
  }

  private LanProbeState classify(IpAddress address, ProbeResult result) {
    if (result instanceof ProbeResult.NotProbed not) {
      log.atWarn()
          .addKeyValue("address", address)
          .addKeyValue("reason", not.reason())
          .log("could not probe the LAN; assuming that the address is free");
    }
    if (!(result instanceof ProbeResult.Held held)) {
      return LanProbeState.NOBODY;
    }
    if (tracker
        .peers()
        .nodeOf(held.mac())
        .filter(node -> tracker.hasFailed(node, address))
        .isPresent()) {
      // Ignore the reply of a node that fails a health check. That node has to give up the address,
      // but may be cut off and never be told so.
      return LanProbeState.NOBODY;
    }
    if (held.speaker()) {
      return held.evidence() == HolderEvidence.ANSWER ? LanProbeState.PROXY : LanProbeState.SPEAKER;
    }
    if (tracker.peers().nodeOf(held.mac()).isPresent()) {
      // Count the reply as a speaker's, because its MAC address is in a speaker's report. The
      // packet I/O may not have had that MAC address yet when the reply arrived.
      return LanProbeState.SPEAKER;
    }
    boolean inUse = !tracker.situation(address).isNew();
    log.atWarn()
        .addKeyValue("address", address)
        .addKeyValue("mac", held.mac())
        .addKeyValue("link", held.link())
        .addKeyValue("defended", inUse)
        .log("address conflict");
    context
        .out()
        .toAllocator(new Conflict(address, context.node(), held.link(), held.mac(), inUse));
    if (inUse) {
      context.listener().conflictDetected(address, held.mac());
    }
    return LanProbeState.OTHER_HOST;
  }

  /**
   * Sends a message to the address's announcer on this node. The message is dropped if this
   * speaker's shard is not running; all addresses are decided again when it starts.
   */
  private void send(IpAddress address, AnnouncerCommand message) {
    if (shardRunning.getAsBoolean()) {
      context.out().toAnnouncer(new AnnouncerId(context.memberId(), address), message);
    }
  }
}
