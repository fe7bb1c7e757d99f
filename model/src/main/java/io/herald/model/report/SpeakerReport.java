package io.herald.model.report;

import io.herald.model.net.Link;
import io.herald.model.plan.MemberId;
import io.herald.model.snapshot.NodeFailure;
import java.util.List;
import java.util.Optional;

/**
 * The report that a speaker replicates about its own node. The allocator uses the reports to decide
 * which nodes may announce an address.
 *
 * @param links the node's usable interfaces, without those that the settings exclude
 * @param leaving whether the speaker is about to stop, and is handing its addresses over
 * @param process the random number that identifies the speaker's process in its heartbeats, or 0 if
 *     it is unknown. Unlike the member ID, it stays the same when the process replaces its actor
 *     system
 * @param unreachable whether the Akka cluster considers the speaker unreachable. This is not
 *     replicated; the allocator sets it in its own copy
 * @param failure the health check that the node fails, as its own speaker concludes from the other
 *     speakers' probes
 * @param checks the results of the probes that test whether nodes forward Service traffic, and the
 *     health of this node's kube-proxy
 * @param nodeRules the state of Herald's nftables rules on the node; empty if they are turned off
 * @param boot a number that changes whenever the node's kernel boots, or 0 if it is unknown
 */
public record SpeakerReport(
    String node,
    MemberId memberId,
    List<Link> links,
    boolean leaving,
    long process,
    boolean unreachable,
    Optional<NodeFailure> failure,
    CheckReport checks,
    Optional<NodeRulesStatus> nodeRules,
    long boot,
    Optional<CarrierLoss> carrierLoss) {

  public SpeakerReport(
      String node, MemberId memberId, List<Link> links, boolean leaving, long process) {
    this(
        node,
        memberId,
        links,
        leaving,
        process,
        false,
        Optional.empty(),
        CheckReport.NONE,
        Optional.empty(),
        0,
        Optional.empty());
  }

  /**
   * Creates a report that does not identify the speaker's process, and has no results of health
   * checks.
   */
  public SpeakerReport(String node, MemberId memberId, List<Link> links, boolean leaving) {
    this(node, memberId, links, leaving, 0);
  }

  public SpeakerReport {
    links = List.copyOf(links);
    nodeRules = nodeRules.map(NodeRulesStatus::shortened);
  }

  public SpeakerReport thatIsUnreachable() {
    return new SpeakerReport(
        node,
        memberId,
        links,
        leaving,
        process,
        true,
        failure,
        checks,
        nodeRules,
        boot,
        carrierLoss);
  }

  public SpeakerReport withChecks(Optional<NodeFailure> own, CheckReport others) {
    return new SpeakerReport(
        node,
        memberId,
        links,
        leaving,
        process,
        unreachable,
        own,
        others,
        nodeRules,
        boot,
        carrierLoss);
  }

  public SpeakerReport withNodeRules(Optional<NodeRulesStatus> status) {
    return new SpeakerReport(
        node,
        memberId,
        links,
        leaving,
        process,
        unreachable,
        failure,
        checks,
        status,
        boot,
        carrierLoss);
  }

  public SpeakerReport withBoot(long next) {
    return new SpeakerReport(
        node,
        memberId,
        links,
        leaving,
        process,
        unreachable,
        failure,
        checks,
        nodeRules,
        next,
        carrierLoss);
  }

  /**
   * Returns whether the speaker runs the node rules. Only such a speaker reads the replicated table
   * with the pods and options of all announced addresses, or writes it while it runs the allocator.
   */
  public boolean hasNodeRules() {
    return nodeRules.isPresent();
  }

  /**
   * Returns the other nodes to which this node has verified that it can pass packets, for each
   * interface and IP family. The list is empty if the speaker does not load Herald's nftables
   * rules.
   */
  public List<RingReport> rings() {
    return nodeRules.map(NodeRulesStatus::rings).orElse(List.of());
  }

  public SpeakerReport withCarrierLoss(Optional<CarrierLoss> last) {
    return new SpeakerReport(
        node,
        memberId,
        links,
        leaving,
        process,
        unreachable,
        failure,
        checks,
        nodeRules,
        boot,
        last);
  }
}
