package io.herald.model.state;

import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** This speaker's latest {@link Plan}, speaker reports and node states. Thread-safe. */
public final class ClusterState {

  private volatile Plan plan = Plan.EMPTY;
  private volatile SortedMap<String, SpeakerReport> speakers = new TreeMap<>();
  private volatile NodeView nodes = NodeView.EMPTY;
  private Consumer<Plan> planListener = next -> {};
  private Consumer<Map<String, SpeakerReport>> speakersListener = next -> {};

  /**
   * Replaces the listeners of an earlier actor system, and calls the new ones with the current
   * values. They must not block.
   */
  public synchronized void listen(
      Consumer<Plan> onPlan, Consumer<Map<String, SpeakerReport>> onSpeakers) {
    planListener = onPlan;
    speakersListener = onSpeakers;
    onSpeakers.accept(speakers);
    onPlan.accept(plan);
  }

  /** Stores the plan, unless the current one is newer. */
  public synchronized void updatePlan(Plan next) {
    if (!plan.version().isAfter(next.version())) {
      plan = next;
    }
    planListener.accept(plan);
  }

  public Plan plan() {
    return plan;
  }

  public synchronized void updateSpeakers(Map<String, SpeakerReport> next) {
    speakers = new TreeMap<>(next);
    speakersListener.accept(next);
  }

  /** The speakers' reports, by node name. */
  public SortedMap<String, SpeakerReport> speakers() {
    return speakers;
  }

  public void updateNodes(NodeView next) {
    nodes = next;
  }

  public NodeView nodes() {
    return nodes;
  }
}
