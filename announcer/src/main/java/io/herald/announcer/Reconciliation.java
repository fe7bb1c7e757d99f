package io.herald.announcer;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.Retirement;
import io.herald.announcer.takeover.Situation;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Takeover;
import io.herald.announcer.takeover.WireProbe;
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
 * probing the LAN. This class is part of {@link AnnouncementController} and runs on its thread.
 */
final class Reconciliation {

  private static final Logger log = LoggerFactory.getLogger(Reconciliation.class);

  private final AnnouncerContext context;
  private final SituationTracker tracker;
  private final BooleanSupplier laneStarted;

  /** Addresses that wait for a probe result or a confirmation, and are reconciled on each tick. */
  private final Set<IpAddress> pendingAddresses = new HashSet<>();

  /** Announcers that were started in advance, during a probe. */
  private final Map<IpAddress, ActorRef<AnnouncerCommand>> standbyAnnouncers =
      new ConcurrentHashMap<>();

  Reconciliation(AnnouncerContext context, SituationTracker tracker, BooleanSupplier laneStarted) {
    this.context = context;
    this.tracker = tracker;
    this.laneStarted = laneStarted;
  }

  void retryPending() {
    List.copyOf(pendingAddresses).forEach(this::reconcile);
  }

  /** Decides what to do about one address, and does it. */
  void reconcile(IpAddress address) {
    Situation situation = tracker.situation(address);
    Decision decision = Takeover.decide(situation);
    boolean steady = false;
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
              && situation.probe() == WireProbe.NOT_ASKED;
      situation.ownClaim().ifPresent(claim -> stop(claim, decision.reason()));
      if (steady) {
        tellReady(address, AnnouncerActor.Stop.INSTANCE);
      }
    }
    if (steady) {
      pendingAddresses.remove(address);
    } else {
      pendingAddresses.add(address);
    }
  }

  /** Announces the address, and returns whether it was already announced in this way. */
  private boolean announce(Situation situation, long epoch, boolean provisional, String reason) {
    Assignment planned = Retirement.ownersView(situation, situation.assignment().orElseThrow());
    Claim claim = new Claim(planned.address(), context.node(), epoch, provisional);
    boolean done =
        context
            .announcedAddress(planned.address())
            .filter(own -> own.matches(claim, planned))
            .isPresent();
    AnnouncerCommand command = new AnnouncerActor.Announce(planned, epoch, provisional, reason);
    if (!done && !tellReady(planned.address(), command)) {
      send(planned.address(), command);
    }
    return done;
  }

  private boolean tellReady(IpAddress address, AnnouncerCommand command) {
    ActorRef<AnnouncerCommand> announcer = standbyAnnouncers.remove(address);
    if (announcer != null) {
      announcer.tell(command);
    }
    return announcer != null;
  }

  private void handOver(Assignment planned, Decision.HandOver decided) {
    Assignment handed =
        new Assignment(
            planned.address(), planned.services(), planned.candidates(), decided.epoch());
    // A speaker without a report cannot be asked yet; the next decision tries again.
    tracker
        .peers()
        .laneOf(decided.to())
        .ifPresent(lane -> send(planned.address(), new AnnouncerActor.HandOver(handed, lane)));
  }

  /** Passes another speaker's hand-over to the address's announcer, unless it is outdated. */
  void checkHandOver(
      AnnouncerCommand.HandOverRequest hand, Optional<ActorRef<AnnouncerCommand>> waiting) {
    IpAddress address = hand.assignment().address();
    String sender = OtherSpeakers.hostPort(hand.replyTo()).orElse("");
    if (tracker.isOutdatedHandOver(address, sender)) {
      log.atInfo()
          .addKeyValue("address", address)
          .addKeyValue("sender", sender)
          .log("ignoring a hand-over: another node announces the address, or the plan lacks it");
      // An announcer that stands by for a probe's result has to keep running.
      waiting
          .filter(announcer -> !announcer.equals(standbyAnnouncers.get(address)))
          .ifPresent(announcer -> announcer.tell(AnnouncerActor.RefuseHandOver.INSTANCE));
    } else {
      context
          .out()
          .toAnnouncer(
              new LaneEntityId(context.lane(), address), new AnnouncerActor.AcceptHandOver(hand));
    }
  }

  /** Bypasses the announcer, since a node that cannot carry traffic may be out of the cluster. */
  private void stopAnnouncing(IpAddress address, String reason) {
    log.atWarn()
        .addKeyValue("address", address)
        .addKeyValue("reason", reason)
        .log("yielding the address");
    context.wire().stopAnnouncing(address);
  }

  /** Also works before the lane has started, so that two nodes never both keep answering. */
  private void stop(Claim own, String reason) {
    if (laneStarted.getAsBoolean()) {
      send(own.address(), new AnnouncerActor.StopAnswering(own.epoch(), reason));
    } else {
      context.stop(own, reason);
    }
  }

  /** Does nothing before the first reports, as other speakers would look like foreign hosts. */
  private void probe(IpAddress address, Situation situation, String reason) {
    if (!tracker.peers().hasReports()) {
      return;
    }
    LinkSelection links = situation.assignment().map(context::linksIn).orElse(LinkSelection.ALL);
    ProbePlan plan = plan(address, situation).withUnicastTo(tracker.ownersMacs(address));
    boolean urgent = situation.betterCandidates().isEmpty() && !situation.isUnheard();
    if (tracker.recordProbeStart(address)) {
      // A takeover logs at DEBUG: a dead node may leave thousands of addresses, and each is logged
      // when it is announced.
      log.atLevel(urgent ? Level.DEBUG : Level.INFO)
          .addKeyValue("address", address)
          .addKeyValue("reason", reason)
          .log("probing");
    }
    standbyAnnouncers.remove(address);
    send(
        address,
        new AnnouncerActor.StandBy(announcer -> standbyAnnouncers.put(address, announcer)));
    context
        .wire()
        .probe(address, links, plan)
        .exceptionally(failure -> new ProbeResult.NotProbed(address, failure.toString()))
        .thenAccept(result -> context.out().toController(new ControllerCommand.Probed(result)));
  }

  private ProbePlan plan(IpAddress address, Situation situation) {
    if (!situation.betterCandidates().isEmpty()) {
      return ProbePlan.LAST_RESORT;
    }
    if (tracker.ownerMayLive(address)) {
      return ProbePlan.RECHECK;
    }
    // A process that has just started has time for two probes, and may be too busy to read a reply
    // in time.
    return situation.isUnheard() ? ProbePlan.FIRST_CLAIM : ProbePlan.TAKEOVER;
  }

  /** Handles the result of a probe. */
  void applyProbeResult(IpAddress address, ProbeResult result) {
    tracker.recordProbeResult(address, classify(address, result));
    reconcile(address);
  }

  private WireProbe classify(IpAddress address, ProbeResult result) {
    if (result instanceof ProbeResult.NotProbed not) {
      log.atWarn()
          .addKeyValue("address", address)
          .addKeyValue("reason", not.reason())
          .log("not probed");
    }
    if (!(result instanceof ProbeResult.Held held)) {
      return WireProbe.NOBODY;
    }
    if (tracker
        .peers()
        .nodeOf(held.mac())
        .filter(node -> tracker.hasFailed(node, address))
        .isPresent()) {
      // A node that fails a check has to give way, but may be cut off and not know it.
      return WireProbe.NOBODY;
    }
    if (held.speaker()) {
      return held.evidence() == HolderEvidence.ANSWER ? WireProbe.PROXY : WireProbe.SPEAKER;
    }
    if (tracker.peers().nodeOf(held.mac()).isPresent()) {
      // The wire may not know a new speaker's MAC address yet.
      return WireProbe.SPEAKER;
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
      context.listener().claimed(address, held.mac());
    }
    return WireProbe.OTHER_HOST;
  }

  /** Sends to the address's announcer. Does nothing until the lane has started. */
  private void send(IpAddress address, AnnouncerCommand message) {
    if (laneStarted.getAsBoolean()) {
      context.out().toAnnouncer(new LaneEntityId(context.lane(), address), message);
    }
  }
}
