package io.herald.announcer;

import io.herald.announcer.standin.StandInTargets;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.wire.AddressWire;
import io.herald.health.liveness.NodeState;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tells the wire what to answer for without a claim: the addresses of nodes whose speakers are
 * down, and new clients of nodes that retire. It runs on the thread of {@link
 * AnnouncementController}.
 */
final class StandInDuty {

  private final AddressWire wire;
  private final SituationTracker tracker;
  private final StandInTargets targets;
  private Map<String, SpeakerReport> reports = Map.of();

  /** Whether another speaker was seen announcing an address since the last update. */
  private boolean outdated;

  StandInDuty(
      AnnouncerContext speaker, SituationTracker tracker, Supplier<Map<String, NodeState>> nodes) {
    this.wire = speaker.wire();
    this.tracker = tracker;
    targets = new StandInTargets(speaker.node(), nodes, speaker.nanoTime(), wire::standIn);
  }

  void update(Map<String, SpeakerReport> next) {
    reports = next;
    update();
  }

  /** Scans the whole plan, so call it once for a batch of changes. */
  void update() {
    outdated = false;
    if (wire.canStandIn()) {
      targets.update(tracker.plan(), reports, tracker::isWithItsOwner);
    }
    wire.answerNewClients(tracker.newClientAddresses());
  }

  void markOutdated() {
    outdated = true;
  }

  boolean isOutdated() {
    return outdated;
  }

  /** Returns one claim on behalf of each speaker that is down. */
  List<Claim> absentClaims() {
    return targets.claims(tracker.plan());
  }
}
