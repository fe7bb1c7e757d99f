package io.herald.actors.replication;

import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * This speaker's latest copy of the {@link Plan}, of all speakers' reports, and of its view of the
 * other nodes. It belongs to the process, so it is kept when the speaker replaces its actor system.
 * Thread-safe.
 */
public final class ClusterState {

  private volatile Plan plan = Plan.EMPTY;
  private volatile SortedMap<String, SpeakerReport> speakers = new TreeMap<>();
  private volatile NodeView nodes = NodeView.EMPTY;
  private Consumer<Plan> planListener = next -> {};
  private Consumer<Map<String, SpeakerReport>> speakersListener = next -> {};

  /**
   * Sets the listeners for changes of the plan and of the speakers' reports, and calls them at once
   * with the current values. They replace any listeners that the process's previous actor system
   * has set. The listeners must not block.
   */
  public synchronized void listen(
      Consumer<Plan> onPlan, Consumer<Map<String, SpeakerReport>> onSpeakers) {
    planListener = onPlan;
    speakersListener = onSpeakers;
    onSpeakers.accept(speakers);
    onPlan.accept(plan);
  }

  /**
   * Stores the plan unless the stored one is newer, and then passes the stored plan to the
   * listener.
   */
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

  /** Returns the latest report of each speaker, by node name. */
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
