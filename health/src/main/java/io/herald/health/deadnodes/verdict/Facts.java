package io.herald.health.deadnodes.verdict;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of what this speaker knows about the cluster, taken for one event of the vote on dead
 * nodes.
 *
 * @param self the name of this speaker's node
 * @param list the cluster's Nodes as the current allocator has published them, or an empty list
 */
public record Facts(String self, Map<String, SpeakerReport> reports, NodeList list, NodeView view) {
  /**
   * Returns the address and the interfaces at which to probe a node. Returns nothing if the node
   * has no speaker's report and has never answered this speaker's probes.
   */
  public Optional<SilentNode> target(String node) {
    return speakerless(node)
        .map(found -> new SilentNode(node, found.address().toString(), List.of()))
        .or(() -> report(node).map(SilentNode::of));
  }

  /** Returns whether this speaker watches the node's heartbeats, and they are arriving. */
  public boolean hears(String node) {
    return view.watched().contains(node) && view.entry(node).heartbeat().isArriving();
  }

  /**
   * Returns whether this speaker has current evidence that the node is alive. That is the case for
   * its own node, for a node whose heartbeats arrive, and for a node without a speaker that answers
   * its regular probes and does not fail the kubelet check.
   */
  public boolean isAlive(String node) {
    return node.equals(self)
        || view.entry(node).heartbeat().isArriving()
        || (speakerless(node).filter(found -> found.watched() && found.answers()).isPresent()
            && !failsKubeletCheck(node));
  }

  public boolean isDeleted(String node) {
    return list.isDeleted(node);
  }

  Optional<SpeakerlessNode> speakerless(String node) {
    return Optional.ofNullable(view.speakerless().get(node)).filter(SpeakerlessNode::wasReached);
  }

  boolean isSpeakerless(String node) {
    return speakerless(node).isPresent();
  }

  /** Returns the random ID of the node's speaker process, if that speaker's report has one. */
  Optional<Long> process(String node) {
    return report(node).map(SpeakerReport::process).filter(id -> id != 0);
  }

  /**
   * Returns whether the node's IP address comes from a speaker's report or from the current list of
   * Nodes. An address from an older list may have been reassigned, so probing it says nothing about
   * the node.
   */
  boolean hasCurrentAddress(String node) {
    return reports.containsKey(node) || list.nodes().containsKey(node);
  }

  boolean kernelAnswers(String node) {
    NodeView.Entry entry = view.entry(node);
    return !isSpeakerless(node)
        && (entry.kernelAnswered() || entry.heartbeat() == HeartbeatStatus.NO_PROCESS);
  }

  boolean failsKubeletCheck(String node) {
    return view.failsKubeletCheck(node);
  }

  Voters voters(Set<String> missed) {
    return Voters.of(
        self, reports, list, view, missed, view.speakerless(SpeakerlessNode::wasReached));
  }

  private Optional<SpeakerReport> report(String node) {
    return Optional.ofNullable(reports.get(node));
  }
}
