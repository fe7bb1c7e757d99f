package io.herald.announcer.takeover;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Changes what a {@link SituationTracker} believes about other nodes, without the evidence for it.
 */
public final class Views {

  private Views() {}

  public static NodeView with(NodeView view, String node, NodeStatus status, long now) {
    Map<String, NodeView.Entry> nodes = new HashMap<>(view.nodes());
    if (view.status(node) != status) {
      nodes.put(node, new NodeView.Entry(status, now, HeartbeatStatus.UNKNOWN, false, false, ""));
    }
    return new NodeView(nodes, view.watched(), view.failures());
  }

  public static Set<String> set(
      SituationTracker tracker, String node, NodeStatus status, long now) {
    return tracker.updateNodes(with(tracker.peers().nodes(), node, status, now));
  }

  public static void watch(SituationTracker tracker, Set<String> nodes) {
    tracker.updateNodes(
        new NodeView(tracker.peers().nodes().nodes(), nodes, tracker.peers().nodes().failures()));
  }
}
