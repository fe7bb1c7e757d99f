package io.herald.speaker.status;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Tells an update from a failure, using only the heartbeats. A speaker that is updated announces
 * its shutdown, and its successor joins soon. Thread-safe.
 */
public final class ReplacedSpeakers {

  private record Absence(long since, boolean crashed) {}

  private final LongSupplier nanoTime;
  private final Map<String, Absence> absences = new HashMap<>();
  private NodeView view = NodeView.EMPTY;

  public ReplacedSpeakers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a change of the other nodes' states. */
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

  /** Returns the nodes that have a stand-in because of an update, or whose speaker is back. */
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
