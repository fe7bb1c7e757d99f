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
 * Tells the packet I/O which addresses of other nodes to answer ARP and NDP for. There are two
 * cases: this speaker stands in for a node whose speaker is down, or it answers new clients in
 * place of an owner that is being drained. This class runs on the thread of {@link
 * AnnouncementController}.
 */
final class StandInDuty {

  private final AddressWire wire;
  private final SituationTracker tracker;
  private final StandInTargets targets;
  private Map<String, SpeakerReport> reports = Map.of();

  /**
   * True if another speaker was seen announcing an address since the last {@link #update()}. That
   * may be a takeover, after which this speaker must stop standing in for the address.
   */
  private boolean outdated;

  StandInDuty(
      AnnouncerContext context, SituationTracker tracker, Supplier<Map<String, NodeState>> nodes) {
    this.wire = context.wire();
    this.tracker = tracker;
    targets = new StandInTargets(context.node(), nodes, context.nanoTime(), wire::standIn);
  }

  void update(Map<String, SpeakerReport> next) {
    reports = next;
    update();
  }

  /**
   * Recomputes which addresses of other nodes this speaker answers for, and passes them to the
   * packet I/O. This method scans the whole plan, so call it once for a batch of changes.
   */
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

  /**
   * Returns one claim on behalf of each node whose speaker is down. The claim is a message that the
   * node announces one of its addresses. A speaker that has just started concludes from it that the
   * node still works, and does not take its addresses over.
   */
  List<Claim> claimsOfDownSpeakers() {
    return targets.claims(tracker.plan());
  }
}
