package io.herald.commands.preview;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;

/**
 * The predicted change of one Service's addresses and node.
 *
 * @param nodeBefore a node name, {@link #NO_NODE}, {@link #NODES_WITH_BGP} or {@link #UNKNOWN_NODE}
 * @param reason the explanation that the events would give
 * @param shortReason the same without the Service's name and its new addresses
 */
public record ServiceChange(
    ServiceKey service,
    List<IpAddress> before,
    List<IpAddress> after,
    String nodeBefore,
    String nodeAfter,
    String reason,
    String shortReason) {

  /** No node announces the Service. */
  public static final String NO_NODE = "-";

  /** The node is unknown. */
  public static final String UNKNOWN_NODE = "?";

  /** All eligible nodes announce the Service over BGP. */
  public static final String NODES_WITH_BGP = "BGP";

  boolean isChange() {
    return !before.equals(after) || !nodeBefore.equals(nodeAfter);
  }
}
