package io.herald.announcer;

import io.herald.actors.nodes.HelloStatus;
import io.herald.announcer.liveness.Forwarding;
import io.herald.announcer.liveness.Kubelet;
import io.herald.announcer.liveness.NodeStates;
import java.util.Map;
import java.util.Set;

/** The messages that tell {@link AnnouncementController} about the health of other nodes. */
public sealed interface NodeEvidence extends AnnouncementController.Command {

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

  /** The kubelet's port is open on a node whose speaker was never heard. */
  record KubeletListens(String node) implements NodeEvidence {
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
}
