package io.herald.datapath;

import io.herald.actors.net.IpFamily;
import io.herald.actors.plan.DataPathStatus;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.Ruleset;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Sends and receives path probes while a path is unverified. Not thread-safe. */
final class PathProber {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The interval for a path that has not worked in {@link #QUICK_ROUNDS} rounds. */
  private static final Duration SLOW_INTERVAL = Duration.ofSeconds(30);

  private static final int QUICK_ROUNDS = 40;

  private final Nft nft;
  private final Consumer<PathProbe> wire;
  private final Set<DataPathStatus.Probe> arrived = new HashSet<>();
  private Set<PathProbe> due = Set.of();
  private int rounds;
  private long sentAt;

  PathProber(Nft nft, Consumer<PathProbe> wire) {
    this.nft = nft;
    this.wire = wire;
  }

  /** The probes that have arrived since this process started. */
  Set<DataPathStatus.Probe> arrived() {
    return arrived;
  }

  /** Makes a round if one is due. A neighbor that this node probes also probes this node. */
  void probe(Set<PathProbe> next, Ruleset ruleset, long now)
      throws IOException, InterruptedException {
    if (!next.equals(due)) {
      due = next;
      rounds = 0;
    }
    Duration interval = rounds < QUICK_ROUNDS ? INTERVAL : SLOW_INTERVAL;
    if (!due.isEmpty() && (rounds == 0 || now - sentAt >= interval.toNanos())) {
      rounds++;
      sentAt = now;
      due.forEach(wire);
      for (IpFamily family : ruleset.schema().families()) {
        arrived.addAll(nft.probes(ruleset.table(), family));
      }
    }
  }
}
