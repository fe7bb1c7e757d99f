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
 * Records the withdrawn pods of dead nodes, for {@code /state} and metrics. A result can arrive
 * after its node has returned, so each one is listed only while this speaker's own facts do not
 * contradict it. Thread-safe.
 */
public final class WithdrawnPods {
  /**
   * A result about a node that seems alive is kept this long, because a speaker that does not watch
   * the node needs about six seconds to miss its heartbeats.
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

  /** Records a withdrawal. A result without pods does not replace one with pods. */
  public synchronized void withdrawn(Withdrawn result) {
    entries.merge(
        result.node(),
        new Entry(result, nanoTime.getAsLong()),
        (known, next) ->
            known.result().pods() > 0 && result.pods() == 0
                ? new Entry(known.result(), next.at())
                : next);
  }

  /** Sets the current facts. The results that the previous facts have disproved are forgotten. */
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

  /** Counts pods that this speaker has marked not ready. */
  public void count(int pods) {
    withdrawn.add(pods);
  }

  public synchronized void returned(String node) {
    entries.remove(node);
  }

  /** Returns one entry for each node that still exists and is still silent, sorted by name. */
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
