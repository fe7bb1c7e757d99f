package io.herald.health.deadnodes.verdict;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a speaker knows about the cluster when an event arrives.
 *
 * @param self the name of this speaker's node
 * @param list the Nodes according to the current allocator
 */
public record Facts(String self, Map<String, SpeakerReport> reports, NodeList list, NodeView view) {
  /** Returns where to probe a node, unless it has no report and has never answered this speaker. */
  public Optional<SilentNode> target(String node) {
    return speakerless(node)
        .map(found -> new SilentNode(node, found.address().toString(), List.of()))
        .or(() -> report(node).map(SilentNode::of));
  }

  /** Returns whether the node's hellos are watched and arrive. */
  public boolean hears(String node) {
    return view.watched().contains(node) && view.entry(node).heartbeat().isHeard();
  }

  /** Returns whether the node is this one, or currently shows this speaker that it works. */
  public boolean isAlive(String node) {
    return node.equals(self)
        || view.entry(node).heartbeat().isHeard()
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

  /** Returns the ID of the node's speaker process, if its report has one. */
  Optional<Long> process(String node) {
    return report(node).map(SpeakerReport::process).filter(id -> id != 0);
  }

  /** An outdated address may have been reassigned. */
  boolean hasCurrentAddress(String node) {
    return reports.containsKey(node) || list.nodes().containsKey(node);
  }

  boolean kernelAnswers(String node) {
    NodeView.Entry entry = view.entry(node);
    return !isSpeakerless(node)
        && (entry.kernelAnswered() || entry.heartbeat() == HeartbeatStatus.NO_PROCESS);
  }

  boolean failsKubeletCheck(String node) {
    return failsKubeletCheck(view, node);
  }

  static boolean failsKubeletCheck(NodeView view, String node) {
    NodeFailure failure = view.failures().get(node);
    return failure != null && failure.check() == NodeFailure.Check.KUBELET;
  }

  Voters voters(Set<String> missed) {
    return Voters.of(
        self, reports, list, view, missed, view.speakerless(SpeakerlessNode::wasReached));
  }

  private Optional<SpeakerReport> report(String node) {
    return Optional.ofNullable(reports.get(node));
  }
}
