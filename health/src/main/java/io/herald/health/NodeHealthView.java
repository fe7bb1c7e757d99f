package io.herald.health;

import io.herald.health.liveness.NodeState;
import io.herald.model.nodes.NodeView;
import java.util.Map;

/**
 * The health of the other nodes, as the {@link NodeFailureDetector} publishes it to its listener.
 *
 * @param view the summary that all parts of the speaker read
 * @param states the detailed state of each node by name, which also says whether this speaker may
 *     answer ARP and NDP on the node's behalf
 */
public record NodeHealthView(NodeView view, Map<String, NodeState> states) {
  public static final NodeHealthView EMPTY = new NodeHealthView(NodeView.EMPTY, Map.of());
}
