package io.herald.announcer;

import io.herald.actors.plan.SpeakerReport;
import io.herald.announcer.liveness.Kubelet;
import io.herald.announcer.liveness.NodeStates;
import java.util.function.Consumer;

/** Sends the kubelet probes that {@link NodeStates} asks for. */
final class KubeletWatch {

  private final NodeStates nodes;
  private final KubeletProbes probes;
  private final Consumer<NodeEvidence> results;

  /** {@code results} is called on any thread. */
  KubeletWatch(NodeStates nodes, KubeletProbes probes, Consumer<NodeEvidence> results) {
    this.nodes = nodes;
    this.probes = probes;
    this.results = results;
  }

  void sendDueProbes() {
    for (SpeakerReport report : nodes.awaitingConfirmation()) {
      probes
          .listens(report)
          .thenAccept(
              listens -> {
                if (listens) {
                  results.accept(new NodeEvidence.KubeletListens(report.node()));
                }
              });
    }
    for (SpeakerReport report : nodes.kubeletsToProbe()) {
      // A probe that could not be sent proves nothing against the node.
      probes
          .probe(report)
          .exceptionally(failure -> Kubelet.ANSWERS)
          .thenAccept(
              result -> results.accept(new NodeEvidence.KubeletProbed(report.node(), result)));
    }
  }
}
