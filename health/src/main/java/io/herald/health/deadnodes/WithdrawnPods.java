package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Records the withdrawn pods of dead nodes, for {@code /state} and metrics. Thread-safe. */
public final class WithdrawnPods {
  private final Map<String, Withdrawn> dead = new ConcurrentSkipListMap<>();
  private final LongAdder withdrawn = new LongAdder();

  /** Records a withdrawal. A result without pods does not replace one with pods. */
  public void withdrawn(Withdrawn result) {
    dead.merge(
        result.node(),
        result,
        (known, next) -> known.pods() > 0 && next.pods() == 0 ? known : next);
  }

  /** Counts pods that this speaker has marked not ready. */
  public void count(int pods) {
    withdrawn.add(pods);
  }

  public void returned(String node) {
    dead.remove(node);
  }

  /** Returns one entry for each node that is still silent, sorted by name. */
  public Collection<Withdrawn> dead() {
    return dead.values();
  }

  /** Returns how many pods this speaker has marked not ready. */
  public long pods() {
    return withdrawn.sum();
  }
}
