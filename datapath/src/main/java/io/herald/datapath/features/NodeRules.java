package io.herald.datapath.features;

import io.herald.datapath.ConnectionRules;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.SpeakerReport;
import java.util.Map;

/** All of this node's nftables rules, which need {@code NET_ADMIN}. Thread-safe. */
public record NodeRules(ConnectionRules spreading, AddressRules served) {
  /** Takes the reports of all speakers, by node name. */
  public void updateReports(Map<String, SpeakerReport> reports) {
    spreading.reports(reports);
    served.updateReports(reports);
  }

  /** Takes this speaker's view of the other nodes. */
  public void updateNodes(NodeView nodes) {
    spreading.nodes(nodes);
    served.updateNodes(nodes);
  }

  /** The status for this speaker's report. */
  public DataPathStatus status() {
    return spreading.status().with(served.status().virtualMacs());
  }

  /** Replaces the listener, which is called after each change of the status and must not block. */
  public void listen(Runnable listener) {
    spreading.listen(listener);
    served.listen(listener);
  }

  /** Deletes the rules, because no speaker follows on this node. Blocks. */
  public void leave() {
    spreading.leave();
    served.leave();
  }
}
