package io.herald.datapath;

import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.pods.SilentPodDetector;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;

/**
 * The entry point to the node rules, which are all the nftables rules that a speaker loads into its
 * node's kernel. They are optional, and need the capability {@code NET_ADMIN}. Service traffic is
 * handled entirely in the kernel: Herald's process only generates the rules, and tests them with
 * probes.
 *
 * <p>The rules have two independent halves, each with its own thread and its own nftables tables:
 *
 * <ul>
 *   <li>{@link ConnectionRules} passes packets between nodes. It divides the connections of spread
 *       addresses among the nodes, and it keeps TCP connections alive after a layer 2 address has
 *       moved, by passing their packets to the node that accepted them.
 *   <li>{@link AddressRules} skips the pods of dead nodes, answers ping, accepts frames for virtual
 *       MAC addresses, and sends replies through a pool's gateway. It also skips the pods that its
 *       {@link SilentPodDetector} finds.
 * </ul>
 *
 * <p>Both halves work alike. The speaker gives them the allocator's decisions, the status reports
 * of all speakers, and its own view of the other nodes. Classes without I/O make the decisions, and
 * the {@code script} packages turn those into scripts, which {@code Nft} applies. The results come
 * back through {@link #status}, and the speaker publishes them for the allocator.
 *
 * <p>The rules outlive the process, so a restart of the speaker disturbs no connection. If no
 * speaker renews them, they stop working after a timeout such as {@code Schema.RULES_LEASE}.
 * Thread-safe.
 */
public record NodeRules(
    ConnectionRules connectionRules,
    AddressRules addressRules,
    SilentPodDetector silentPods,
    RuleSelfTest selfTest) {
  /** Replaces the status reports of all speakers, which are keyed by node name. */
  public void updateReports(Map<String, SpeakerReport> reports) {
    connectionRules.updateReports(reports);
    addressRules.updateReports(reports);
  }

  /** Replaces the allocator's table of announced addresses. */
  public void updateAnnounced(List<NodeRulesAddress> table) {
    connectionRules.updateAnnounced(table);
    addressRules.updateTable(table);
  }

  public void updateNodes(NodeView nodes) {
    connectionRules.updateNodes(nodes);
    addressRules.updateNodes(nodes);
  }

  /**
   * Returns the status of this node's nftables rules, which this speaker publishes to the other
   * speakers.
   */
  public NodeRulesStatus status() {
    return connectionRules.status().with(addressRules.status().virtualMacs());
  }

  /**
   * Replaces the listener that is called after each change of {@link #status}. The listener must
   * not block.
   */
  public void listen(Runnable listener) {
    connectionRules.listen(listener);
    addressRules.listen(listener);
  }

  /**
   * Stops maintaining Herald's nftables rules and deletes them, and blocks until that is done. Call
   * this method only if no replacement speaker will maintain the rules on this node.
   */
  public void stopAndDelete() {
    connectionRules.stopAndDelete();
    addressRules.stopAndDelete();
  }
}
