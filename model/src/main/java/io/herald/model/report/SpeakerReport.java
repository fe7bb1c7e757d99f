package io.herald.model.report;

import io.herald.model.net.Link;
import io.herald.model.plan.Lane;
import io.herald.model.snapshot.NodeFailure;
import java.util.List;
import java.util.Optional;

/**
 * A speaker's report about its node, from which the allocator decides which nodes are eligible.
 *
 * @param links the node's usable interfaces, without excluded ones
 * @param leaving whether the speaker is about to stop and hands its addresses over
 * @param process the process's number in the hello, 0 if unknown. It outlives a lane, which ends
 *     with the actor system
 * @param unreachable whether the cluster does not reach the speaker; the allocator sets this itself
 * @param failure the check that this node fails, as its own speaker concludes from the findings of
 *     others
 * @param checks the other results of the forwarding check
 * @param dataPath empty unless the speaker is set up to spread addresses
 */
public record SpeakerReport(
    String node,
    Lane lane,
    List<Link> links,
    boolean leaving,
    long process,
    boolean unreachable,
    Optional<NodeFailure> failure,
    CheckReport checks,
    Optional<DataPathStatus> dataPath) {

  /** Creates a speaker's own report while all checks pass. */
  public SpeakerReport(String node, Lane lane, List<Link> links, boolean leaving, long process) {
    this(
        node,
        lane,
        links,
        leaving,
        process,
        false,
        Optional.empty(),
        CheckReport.NONE,
        Optional.empty());
  }

  /** The report of a speaker whose process is not known. */
  public SpeakerReport(String node, Lane lane, List<Link> links, boolean leaving) {
    this(node, lane, links, leaving, 0);
  }

  public SpeakerReport {
    links = List.copyOf(links);
    dataPath = dataPath.map(DataPathStatus::shortened);
  }

  public SpeakerReport thatIsUnreachable() {
    return new SpeakerReport(node, lane, links, leaving, process, true, failure, checks, dataPath);
  }

  /** Returns a copy with the results of the forwarding check. */
  public SpeakerReport withChecks(Optional<NodeFailure> own, CheckReport others) {
    return new SpeakerReport(
        node, lane, links, leaving, process, unreachable, own, others, dataPath);
  }

  public SpeakerReport withDataPath(Optional<DataPathStatus> status) {
    return new SpeakerReport(
        node, lane, links, leaving, process, unreachable, failure, checks, status);
  }

  /** Whether the speaker follows the table of served addresses, and would write it as allocator. */
  public boolean followsServedAddresses() {
    return dataPath.filter(status -> !status.legacy()).isPresent();
  }

  /** Returns the rings that the speaker has verified. There are none without the node rules. */
  public List<RingReport> rings() {
    return dataPath.map(DataPathStatus::rings).orElse(List.of());
  }
}
