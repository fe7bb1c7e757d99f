package io.herald.health;

import io.herald.health.liveness.KubeletResult;
import io.herald.health.liveness.NodeStates;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Applies {@link NodeEvidence} to {@link NodeStates}, publishes the health of the other nodes
 * whenever it changes, and starts the kubelet probes that are due. Not thread-safe.
 */
public final class HealthTracker {

  /** The interval at which the caller must call {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(500);

  /** The interval at which the caller should call {@link #tick} while {@link #isUrgent} holds. */
  static final Duration SHORT_TICK = Duration.ofMillis(100);

  private final NodeStates nodes;
  private final KubeletProbes probes;
  private final Consumer<NodeEvidence> results;
  private final Consumer<NodeHealthView> publish;
  private NodeHealthView published = NodeHealthView.EMPTY;

  /**
   * Creates a tracker that has published nothing yet.
   *
   * @param results receives the result of each kubelet probe, on any thread. It must pass the
   *     result to {@link #record} on the tracker's thread
   * @param publish receives the health of the other nodes after each change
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

  boolean isUrgent() {
    return nodes.isUrgent();
  }

  boolean mayBeCutOff() {
    return nodes.mayBeCutOff();
  }

  boolean needsLanCheck() {
    return nodes.needsLanCheck();
  }

  public void record(NodeEvidence evidence) {
    add(evidence);
    refresh();
  }

  /**
   * Records evidence about a node's health, without publishing the result until {@link #refresh}.
   */
  void add(NodeEvidence evidence) {
    evidence.addTo(nodes);
  }

  /**
   * Publishes the changes that result from the passing of time alone, such as the end of a takeover
   * delay, and starts the kubelet probes that are due.
   */
  public void tick() {
    refresh();
    sendDueProbes();
  }

  void refresh() {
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
              open -> results.accept(new NodeEvidence.KubeletPortTested(report.node(), open)));
    }
    for (SpeakerReport report : nodes.kubeletsToProbe()) {
      // Treat a kubelet probe that fails with a local error, such as a lack of sockets, as
      // answered. Such an error must not count against the probed node.
      probes
          .probe(report)
          .exceptionally(failure -> KubeletResult.ANSWERS)
          .thenAccept(
              result -> results.accept(new NodeEvidence.KubeletProbed(report.node(), result)));
    }
  }
}
