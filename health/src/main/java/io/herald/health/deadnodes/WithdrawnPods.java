package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Records which dead nodes have had their pods marked not ready, for {@code /state} and metrics.
 * Another speaker's message about that can arrive after the node has returned. A node is therefore
 * listed only while its Node exists and this speaker sees no sign of life from it. Thread-safe.
 */
public final class WithdrawnPods {
  /**
   * How long the record of a node's withdrawn pods is kept while the node still seems alive to this
   * speaker. A speaker that does not watch the node needs about six seconds to notice that its
   * heartbeats have stopped.
   */
  private static final Duration UNCONFIRMED_LIFETIME = Duration.ofSeconds(15);

  private record Entry(Withdrawn result, long at) {}

  private final Map<String, Entry> entries = new TreeMap<>();
  private final LongAdder withdrawn = new LongAdder();
  private final LongSupplier nanoTime;
  private Facts facts = new Facts("", Map.of(), NodeList.NONE, NodeView.EMPTY);

  public WithdrawnPods() {
    this(System::nanoTime);
  }

  WithdrawnPods(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Records that a speaker has marked a dead node's pods not ready. A result with no marked pods
   * does not replace an earlier one that has some.
   */
  public synchronized void withdrawn(Withdrawn result) {
    entries.merge(
        result.node(),
        new Entry(result, nanoTime.getAsLong()),
        (known, next) ->
            known.result().pods() > 0 && result.pods() == 0
                ? new Entry(known.result(), next.at())
                : next);
  }

  /**
   * Replaces this speaker's knowledge of the cluster. Before that, it drops the records of the
   * nodes that were deleted according to the previous facts, and the records older than {@link
   * #UNCONFIRMED_LIFETIME} of the nodes that were alive.
   */
  synchronized void update(Facts next) {
    long now = nanoTime.getAsLong();
    entries.keySet().removeIf(facts::isDeleted);
    entries
        .values()
        .removeIf(
            entry ->
                facts.isAlive(entry.result().node())
                    && now - entry.at() > UNCONFIRMED_LIFETIME.toNanos());
    facts = next;
  }

  /** Adds to the total number of pods that this speaker has marked not ready. */
  public void count(int pods) {
    withdrawn.add(pods);
  }

  public synchronized void returned(String node) {
    entries.remove(node);
  }

  /**
   * Returns the record of withdrawn pods for each dead node that still exists and is still silent,
   * sorted by node name.
   */
  public synchronized Collection<Withdrawn> dead() {
    return entries.values().stream()
        .map(Entry::result)
        .filter(result -> !facts.isAlive(result.node()) && !facts.isDeleted(result.node()))
        .toList();
  }

  /** Returns how many pods this speaker has marked not ready. */
  public long pods() {
    return withdrawn.sum();
  }
}
