package io.herald.announcer;

import io.herald.announcer.takeover.SituationTracker;
import io.herald.health.NodeEvidence;
import io.herald.health.NodeHealthView;
import io.herald.health.liveness.NodeState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts on what changes about other nodes: it decides again for the addresses that they share with
 * this node. It runs on the thread of {@link AnnouncementController}.
 */
final class PeerChanges {

  private static final Logger log = LoggerFactory.getLogger(PeerChanges.class);

  /** By then a returning node has received the claims, and the lower epoch has yielded. */
  private static final Duration REANNOUNCE_AFTER = Duration.ofMillis(200);

  private final AnnouncerContext speaker;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;
  private final Claims claims;

  /** How many interfaces of each node have a carrier. */
  private final Map<String, Long> carriers = new HashMap<>();

  private Map<String, NodeState> states = Map.of();

  PeerChanges(
      AnnouncerContext speaker,
      SituationTracker tracker,
      Reconciliation reconciliation,
      Claims claims) {
    this.speaker = speaker;
    this.tracker = tracker;
    this.reconciliation = reconciliation;
    this.claims = claims;
  }

  Map<String, NodeState> states() {
    return states;
  }

  void applyReports(Map<String, SpeakerReport> reports) {
    Set<MacAddress> macs =
        reports.values().stream()
            .flatMap(report -> report.links().stream())
            .flatMap(Link::macs)
            .collect(Collectors.toUnmodifiableSet());
    speaker.wire().updateSpeakers(macs);
    Set<IpAddress> affected = new HashSet<>();
    if (!tracker.peers().hasReports()) {
      affected.addAll(tracker.candidacies());
    }
    tracker
        .peers()
        .updateReports(reports)
        .forEach(node -> affected.addAll(tracker.sharedWith(node)));

    affected.forEach(reconciliation::reconcile);
    reports.forEach(
        (node, report) -> {
          long now = report.links().stream().filter(Link::carrier).count();
          if (now > Objects.requireNonNullElse(carriers.put(node, now), now)) {
            speaker.listener().returned(node);
          }
        });
  }

  /** Reports that the nodes of these claims are running. */
  void confirmClaimants(List<Claim> heard) {
    heard.stream()
        .map(Claim::node)
        .filter(node -> !node.equals(speaker.node()))
        .distinct()
        .forEach(node -> speaker.out().toHealthMonitor(new NodeEvidence.ConfirmedUp(node)));
  }

  /** Decides again for the nodes that have changed. */
  void applyHealth(NodeHealthView health) {
    states = health.states();
    NodeView before = tracker.peers().nodes();
    NodeView now = health.view();
    tracker.updateNodes(now).forEach(node -> onNodeChanged(node, before.status(node), now));
  }

  private void onNodeChanged(String node, NodeStatus before, NodeView now) {
    NodeStatus status = now.status(node);
    log.atInfo()
        .addKeyValue("node", node)
        .addKeyValue("status", status)
        .addKeyValue("before", before)
        .addKeyValue("awaited", now.awaited().contains(node))
        .addKeyValue(
            "failure",
            Optional.ofNullable(now.failures().get(node)).map(NodeFailure::describe).orElse("none"))
        .log("peer changed");
    if (status == NodeStatus.NODE_DOWN) {
      speaker.listener().lost(node);
    }
    tracker.sharedWith(node).forEach(reconciliation::reconcile);
    if (status.isHeard()) {
      // It may answer for the same addresses: the node with the lower epoch yields at once.
      claims.tellAll(node);
      if (before == NodeStatus.NODE_DOWN) {
        if (status == NodeStatus.UP) {
          speaker.listener().returned(node);
        }
        speaker.out().toController(ControllerCommand.Signal.REANNOUNCE, REANNOUNCE_AFTER);
      }
    }
  }
}
