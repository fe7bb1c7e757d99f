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
 * The speaker that marked the pods tells the others, and its message can arrive after the node has
 * returned. A node is therefore listed only while its Node exists and this speaker sees no sign of
 * life from it. Thread-safe.
 */
public final class WithdrawnPods {
  /**
   * How long this speaker remembers that a node's pods were marked not ready, if the node still
   * seems alive to it. Another speaker may have noticed the failure first, because one that does
   * not watch the node needs several seconds to miss its heartbeats.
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

  public WithdrawnPods(LongSupplier nanoTime) {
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
   * Updates which nodes exist and are alive, and forgets the marked pods of the nodes that were
   * deleted or alive before this update. A live node is forgotten only {@link
   * #UNCONFIRMED_LIFETIME} after its pods were reported as marked not ready, because this speaker
   * may not have noticed its failure yet.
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
   * Returns the result of marking the pods not ready for each dead node that still exists and is
   * still silent, sorted by node name.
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
