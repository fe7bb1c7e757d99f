package io.herald.health;

import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.SpeakerlessNode;
import io.herald.actors.plan.SpeakerReport;
import io.herald.health.liveness.Forwarding;
import io.herald.health.liveness.Kubelet;
import io.herald.health.liveness.NodeStates;
import java.util.Map;
import java.util.Set;

/** An observation of the health of other nodes. */
public sealed interface NodeEvidence {

  /** Records this observation. */
  void addTo(NodeStates states);

  /** The hello status of another speaker has changed. {@code process} is its incarnation. */
  record HelloChanged(String node, HelloStatus status, long process) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.hello(node, status, process);
    }
  }

  /** The candidates that the cluster's failure detector does not reach. */
  record UnreachableChanged(Set<String> nodes) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.unreachable(nodes);
    }
  }

  /** The results of this speaker's forwarding probes, by node. */
  record ForwardingChanged(Map<String, Forwarding> results) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.forwarding(results);
    }
  }

  /** The kernel of a node whose speaker is down has started or stopped answering probes. */
  record NodeAnswers(String node, boolean answers) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.neighborProbe(node, answers);
    }
  }

  /** The nodes whose hello is watched. A failure of other nodes is noticed late or never. */
  record WatchChanged(Set<String> nodes) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.watch(nodes);
    }
  }

  /** A claim, or its kubelet's open port, shows that a node is up. */
  record Confirmed(String node) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.confirmed(node);
    }
  }

  /** The result of a request to the kubelet of a node whose speaker is down. */
  record KubeletProbed(String node, Kubelet result) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.kubelet(node, result);
    }
  }

  /** The reports of all speakers, by node name. */
  record Reports(Map<String, SpeakerReport> reports) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.reports(reports);
    }
  }

  /** The results of the probes of the nodes that run no speaker. */
  record Speakerless(Map<String, SpeakerlessNode> nodes) implements NodeEvidence {
    @Override
    public void addTo(NodeStates states) {
      states.speakerless(nodes);
    }
  }
}
