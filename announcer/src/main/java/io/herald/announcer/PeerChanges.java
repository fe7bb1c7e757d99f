package io.herald.announcer;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.announcer.liveness.NodeStates;
import io.herald.announcer.takeover.SituationTracker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts on what changes about other nodes: it publishes the new view, and decides again for the
 * addresses that they share with this node. It runs on the thread of {@link
 * AnnouncementController}.
 */
final class PeerChanges {

  private static final Logger log = LoggerFactory.getLogger(PeerChanges.class);

  private final AnnouncerContext speaker;
  private final SituationTracker tracker;
  private final NodeStates nodes;
  private final NodeFeed feed;
  private final Reconciliation reconciliation;
  private final Claims claims;
  private final Runnable onNodeReturned;

  PeerChanges(
      AnnouncerContext speaker,
      SituationTracker tracker,
      NodeStates nodes,
      NodeFeed feed,
      Reconciliation reconciliation,
      Claims claims,
      Runnable onNodeReturned) {
    this.speaker = speaker;
    this.tracker = tracker;
    this.nodes = nodes;
    this.feed = feed;
    this.reconciliation = reconciliation;
    this.claims = claims;
    this.onNodeReturned = onNodeReturned;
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
    nodes.reports(reports);
    refreshView();
    affected.forEach(reconciliation::reconcile);
  }

  /** Records that the nodes of these claims are running. */
  void confirmClaimants(List<Claim> heard) {
    heard.stream()
        .map(Claim::node)
        .filter(node -> !node.equals(speaker.node()))
        .distinct()
        .forEach(nodes::confirmed);
  }

  /** Decides again for the nodes that have changed, and publishes the new view. */
  void refreshView() {
    NodeView before = tracker.peers().nodes();
    NodeView now = nodes.view();
    if (!now.equals(before)) {
      feed.publish(now);
      tracker.updateNodes(now).forEach(node -> onNodeChanged(node, before.status(node), now));
    }
  }

  private void onNodeChanged(String node, NodeStatus before, NodeView now) {
    NodeStatus status = now.status(node);
    log.atInfo()
        .addKeyValue("node", node)
        .addKeyValue("status", status)
        .addKeyValue("before", before)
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
        onNodeReturned.run();
      }
    }
  }
}
