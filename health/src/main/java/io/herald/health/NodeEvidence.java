package io.herald.health;

import io.herald.health.liveness.ForwardingResult;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.liveness.NodeStates;
import io.herald.health.liveness.OwnConnectivity;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * A fact that bears on the health of other nodes, such as a probe result. Any part of the speaker
 * can send one to the {@link NodeFailureDetector} through a {@link Receiver}.
 */
public sealed interface NodeEvidence {

  /**
   * Records this evidence in {@code nodes}. The method runs on the thread of the {@link
   * NodeFailureDetector}.
   */
  void addTo(NodeStates nodes);

  /** Passes evidence to the {@link NodeFailureDetector}, from any thread and without blocking. */
  interface Receiver {
    void receive(NodeEvidence evidence);
  }

  /** The latest report that each speaker has published about itself, by node name. */
  record Reports(Map<String, SpeakerReport> reports) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.reports(reports);
    }
  }

  /** The results of probing the nodes that run no speaker, by node name. */
  record Speakerless(Map<String, SpeakerlessNode> states) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.speakerless(states);
    }
  }

  /** The list of the cluster's Nodes that the allocator has published. */
  record Listed(NodeList list) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.listed(list);
    }
  }

  /** The names of the nodes whose heartbeats this speaker watches for a missed deadline. */
  record Watched(Set<String> names) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.watch(names);
    }
  }

  /**
   * The status of a node's speaker according to its heartbeats, such as alive, leaving or silent.
   *
   * @param process the random ID of the speaker process that sends the heartbeats, or 0 if none
   *     arrive
   */
  record Heartbeat(String node, HeartbeatStatus status, long process) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.heartbeat(node, status, process);
    }
  }

  /** Evidence that heartbeats no longer arrive from any speaker, so this node may be cut off. */
  record ContactLost() implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.lostContact();
    }
  }

  /**
   * The result of a {@link LanCheck}, which tests whether this node still reaches any host on the
   * LAN.
   */
  record LanChecked(OwnConnectivity.Lan result) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.lanChecked(result);
    }
  }

  /**
   * The names of the nodes that Akka's failure detector cannot reach, or that are not cluster
   * members.
   */
  record Unreachable(Set<String> names) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.unreachable(names);
    }
  }

  /**
   * The result of the ARP or NDP probes for the IP address of a node whose speaker is down. A
   * speaker sends them while it answers on that node's behalf, to notice if the node itself fails.
   */
  record NeighborProbed(String node, boolean answered) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.neighborProbe(node, answered);
    }
  }

  /** The proof that the network drops the replies that stand-ins send on behalf of a node. */
  record StandInRepliesDropped(String node) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.standInRepliesDropped(node);
    }
  }

  /**
   * Evidence that a node works although this speaker has never received its heartbeats: another
   * speaker has said so.
   */
  record ConfirmedUp(String node) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.confirmed(node);
    }
  }

  /**
   * The results of this speaker's forwarding check for the nodes whose speakers are down, by node
   * name.
   */
  record ForwardingChecked(Map<String, ForwardingResult> results) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.forwarding(results);
    }
  }

  /** The result of a TLS handshake with a node's kubelet. */
  record KubeletProbed(String node, KubeletResult result) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.kubelet(node, result);
    }
  }

  /** The result of a TCP connection to a node's kubelet. */
  record KubeletPortTested(String node, boolean open) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.kubeletPort(node, open);
    }
  }

  /** A pause of this process, which has just ended. */
  record Paused(Duration duration) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.paused(duration);
    }
  }

  /** The allocator's new plan. */
  record Planned(Plan plan) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.planned(plan);
    }
  }

  /** The finding that a node's heartbeats are missing because its speaker hangs. */
  record Stalled(String node) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.stalled(node);
    }
  }

  /** The names of the nodes that a vote of the speakers has found dead. */
  record DeclaredDead(Set<String> names) implements NodeEvidence {
    @Override
    public void addTo(NodeStates nodes) {
      nodes.declaredDead(names);
    }
  }
}
