package io.herald.health;

import io.herald.health.liveness.NodeState;
import io.herald.model.nodes.NodeView;
import java.util.Map;

/**
 * The view of the other nodes, and the states from which it was derived.
 *
 * @param states says, by node name, for which nodes this speaker may stand in
 */
public record NodeHealthView(NodeView view, Map<String, NodeState> states) {
  public static final NodeHealthView EMPTY = new NodeHealthView(NodeView.EMPTY, Map.of());
}
