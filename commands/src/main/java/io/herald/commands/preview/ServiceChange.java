package io.herald.commands.preview;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;

/**
 * The change of one Service's addresses and announcing node that {@code herald plan} predicts.
 *
 * @param nodeBefore a node name, {@link #NO_NODE}, {@link #NODES_WITH_BGP} or {@link #UNKNOWN_NODE}
 * @param reason why the Service changes, in the words of the allocator's events
 * @param shortReason the reason without the Service's name and its new addresses
 */
public record ServiceChange(
    ServiceKey service,
    List<IpAddress> before,
    List<IpAddress> after,
    String nodeBefore,
    String nodeAfter,
    String reason,
    String shortReason) {

  /** Stands for a node's name if no node announces the Service. */
  public static final String NO_NODE = "-";

  /** Stands for a node's name if it is not known which node announces the Service. */
  public static final String UNKNOWN_NODE = "?";

  /** Stands for a node's name if all eligible nodes announce the Service over BGP. */
  public static final String NODES_WITH_BGP = "BGP";

  boolean isChange() {
    return !before.equals(after) || !nodeBefore.equals(nodeAfter);
  }
}
