package io.herald.health;

import io.herald.health.liveness.Forwarding;
import io.herald.health.liveness.Kubelet;
import io.herald.health.liveness.NodeStates;
import io.herald.health.liveness.OwnConnectivity;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import java.util.Map;
import java.util.Set;

/** An observation of another node's health, on its way to the {@link HealthMonitor}. */
public sealed interface NodeEvidence {

  /** Records the observation. It runs on the monitor's thread. */
  void addTo(NodeStates nodes);

  /** The speakers' reports have changed. */
  record Reports(Map<String, SpeakerReport> reports) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.reports(reports);
    }
  }

  /** The state of the nodes that run no speaker. */
  record Speakerless(Map<String, SpeakerlessNode> states) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.speakerless(states);
    }
  }

  /** The allocator has published the cluster's Nodes. */
  record Listed(NodeList list) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.listed(list);
    }
  }

  /** The nodes whose heartbeats this speaker watches. */
  record Watched(Set<String> names) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.watch(names);
    }
  }

  /** What the heartbeats say about a node's speaker. */
  record Heartbeat(String node, HeartbeatStatus status, long process) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.heartbeat(node, status, process);
    }
  }

  /** No speaker is heard any more. */
  record ContactLost() implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.lostContact();
    }
  }

  /** Whether this node still reaches the LAN. */
  record LanChecked(OwnConnectivity.Lan result) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.lanChecked(result);
    }
  }

  /** The nodes that the cluster's failure detector misses. */
  record Unreachable(Set<String> names) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.unreachable(names);
    }
  }

  /** Whether a node answered ARP or NDP for its own address. */
  record NeighborProbed(String node, boolean answered) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.neighborProbe(node, answered);
    }
  }

  /** Another speaker, or the node's kubelet, shows that a node is up. */
  record ConfirmedUp(String node) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.confirmed(node);
    }
  }

  /** The results of the forwarding check. */
  record ForwardingChecked(Map<String, Forwarding> results) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.forwarding(results);
    }
  }

  /** The result of a probe of a node's kubelet. */
  record KubeletProbed(String node, Kubelet result) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.kubelet(node, result);
    }
  }
}
