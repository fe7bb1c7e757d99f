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
 * Reacts when another node's health or interfaces change, by deciding again about each address for
 * which both that node and this one are owner or standby. A takeover starts here. This class runs
 * on the thread of {@link AnnouncementController}.
 */
final class PeerChanges {

  private static final Logger log = LoggerFactory.getLogger(PeerChanges.class);

  /**
   * How long after a dead node's return this node repeats its gratuitous frames. By then the two
   * nodes have compared their epochs, and the one with the lower epoch has stopped answering.
   */
  private static final Duration REANNOUNCE_AFTER = Duration.ofMillis(200);

  private final AnnouncerContext context;
  private final SituationTracker tracker;
  private final Reconciliation reconciliation;
  private final Claims claims;

  /** The number of interfaces with a carrier in each node's last report, by node name. */
  private final Map<String, Long> carriers = new HashMap<>();

  private Map<String, NodeState> states = Map.of();

  PeerChanges(
      AnnouncerContext context,
      SituationTracker tracker,
      Reconciliation reconciliation,
      Claims claims) {
    this.context = context;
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
    context.wire().updateSpeakers(macs);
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
          long count = report.links().stream().filter(Link::carrier).count();
          if (count > Objects.requireNonNullElse(carriers.put(node, count), count)) {
            context.listener().nodeReturned(node);
          }
        });
  }

  /**
   * Tells the failure detector that the nodes named in these claims are up, because a node that
   * announces an address must be. This is done only for nodes whose uptime the failure detector
   * does not know yet. For the others, it would recompute its view for nothing.
   */
  void confirmClaimants(List<Claim> received) {
    received.stream()
        .map(Claim::node)
        .filter(node -> !node.equals(context.node()))
        .distinct()
        .filter(
            node ->
                !states.containsKey(node) || states.get(node).uptime() == NodeState.Uptime.UNKNOWN)
        .forEach(node -> context.out().toNodeFailureDetector(new NodeEvidence.ConfirmedUp(node)));
  }

  /**
   * Stores the failure detector's new view, and decides again about the addresses that this node
   * shares with each node whose status has changed.
   */
  void applyHealth(NodeHealthView health) {
    states = health.states();
    NodeView before = tracker.peers().nodes();
    NodeView view = health.view();
    tracker.updateNodes(view).forEach(node -> onNodeChanged(node, before, view));
  }

  private void onNodeChanged(String node, NodeView earlier, NodeView view) {
    NodeStatus before = earlier.status(node);
    NodeStatus status = view.status(node);
    log.atInfo()
        .addKeyValue("node", node)
        .addKeyValue("status", status)
        .addKeyValue("before", before)
        .addKeyValue("awaited", view.awaited().contains(node))
        .addKeyValue(
            "failure",
            Optional.ofNullable(view.failures().get(node))
                .map(NodeFailure::describe)
                .orElse("none"))
        .log("peer changed");
    if (status == NodeStatus.NODE_DOWN) {
      context.listener().nodeDown(node);
    }
    tracker.sharedWith(node).forEach(reconciliation::reconcile);
    if (status.hasHeartbeat()) {
      // Send the node this node's addresses and epochs. If both answer for an address, the one with
      // the lower epoch then yields at once.
      claims.tellAll(node);
      if (before == NodeStatus.NODE_DOWN) {
        // The plan may have given the node an address that this node still has to hand over.
        reconciliation.retryPending();
        if (status == NodeStatus.UP) {
          context.listener().nodeReturned(node);
        }
        context.out().toController(ControllerCommand.Signal.REANNOUNCE, REANNOUNCE_AFTER);
      }
    } else if (isLostAfterOwnOutage(node, earlier, view)) {
      context.out().toController(ControllerCommand.Signal.REANNOUNCE, REANNOUNCE_AFTER);
    }
  }

  /**
   * Returns whether a node has not returned after this one was cut off. It may have drawn this
   * node's clients to itself in the meantime, and can no longer say so.
   */
  private boolean isLostAfterOwnOutage(String node, NodeView earlier, NodeView view) {
    return earlier.awaited().contains(node)
        && !view.awaited().contains(node)
        && context.now() - view.entry(node).since() > REANNOUNCE_AFTER.toNanos();
  }
}
