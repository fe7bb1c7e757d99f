package io.herald.health;

import io.herald.health.liveness.Kubelet;
import io.herald.health.liveness.NodeStates;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Turns evidence into views of the other nodes, and sends the kubelet probes that are due. Not
 * thread-safe.
 */
public final class HealthTracker {

  /** The time between two calls of {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(500);

  private final NodeStates nodes;
  private final KubeletProbes probes;
  private final Consumer<NodeEvidence> results;
  private final Consumer<NodeHealthView> publish;
  private NodeHealthView published = NodeHealthView.EMPTY;

  /**
   * Starts without a view.
   *
   * @param results passes the result of a probe, from any thread, to {@link #record}
   * @param publish receives each view that differs from the last
   */
  public HealthTracker(
      NodeStates nodes,
      KubeletProbes probes,
      Consumer<NodeEvidence> results,
      Consumer<NodeHealthView> publish) {
    this.nodes = nodes;
    this.probes = probes;
    this.results = results;
    this.publish = publish;
  }

  NodeHealthView current() {
    return published;
  }

  boolean needsLanCheck() {
    return nodes.needsLanCheck();
  }

  public void record(NodeEvidence evidence) {
    evidence.addTo(nodes);
    refresh();
  }

  /** Ends the states that have timed out, and sends the probes that are due. */
  public void tick() {
    refresh();
    sendDueProbes();
  }

  private void refresh() {
    NodeHealthView next = new NodeHealthView(nodes.view(), nodes.states());
    if (!next.equals(published)) {
      published = next;
      publish.accept(next);
    }
  }

  private void sendDueProbes() {
    for (SpeakerReport report : nodes.awaitingConfirmation()) {
      probes
          .listens(report)
          .thenAccept(
              listens -> {
                if (listens) {
                  results.accept(new NodeEvidence.ConfirmedUp(report.node()));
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
