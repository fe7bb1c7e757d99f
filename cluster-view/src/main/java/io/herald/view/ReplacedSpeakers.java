package io.herald.view;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Decides from the heartbeats alone whether a missing speaker is being updated or has failed. It
 * counts as being updated unless its heartbeats stopped without announcing a shutdown, or it has
 * been missing for more than {@link SpeakerPod#START_TIME}. Thread-safe.
 */
public final class ReplacedSpeakers {

  private record Absence(long since, boolean crashed) {}

  private final LongSupplier nanoTime;
  private final Map<String, Absence> absences = new HashMap<>();
  private NodeView view = NodeView.EMPTY;

  public ReplacedSpeakers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Records the latest heartbeat status of the other nodes. For each speaker that has just gone
   * missing, it stores the time and whether the speaker announced its shutdown.
   */
  public synchronized void update(NodeView next) {
    Set<String> absent =
        next.names(
            entry ->
                entry.heartbeat() != HeartbeatStatus.HEARD
                    && (entry.heartbeat() != HeartbeatStatus.UNKNOWN || entry.standIn()));
    absences.keySet().retainAll(absent);
    for (String node : absent) {
      boolean crashed =
          view.entry(node).heartbeat() == HeartbeatStatus.HEARD
              && next.entry(node).heartbeat() != HeartbeatStatus.LEAVING;
      absences.putIfAbsent(node, new Absence(nanoTime.getAsLong(), crashed));
    }
    view = next;
  }

  /**
   * Returns the nodes for which this speaker is a stand-in without that being a sign of failure:
   * their speaker seems to be in an update, or is already sending heartbeats again.
   */
  public synchronized SortedSet<String> nodes() {
    SortedSet<String> nodes = new TreeSet<>(view.names(NodeView.Entry::standIn));
    long now = nanoTime.getAsLong();
    absences.forEach(
        (node, absence) -> {
          if (absence.crashed() || now - absence.since() > SpeakerPod.START_TIME.toNanos()) {
            nodes.remove(node);
          }
        });
    return nodes;
  }
}
