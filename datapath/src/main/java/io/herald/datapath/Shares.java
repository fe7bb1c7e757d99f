package io.herald.datapath;

import io.herald.model.net.IpAddress;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** This node's part of each spread address, for metrics and status pages. Thread-safe. */
public final class Shares implements Supplier<List<Shares.Share>> {
  /** Reading the counters starts a process, so the result is reused for this long. */
  private static final Duration MAX_AGE = Duration.ofMillis(500);

  /**
   * An address of which this node may have connections.
   *
   * @param ratio the fraction of new connections that this node gets
   */
  public record Share(IpAddress address, double ratio, Traffic traffic) {}

  private final String node;
  private final ConnectionRules path;
  private List<Share> last = List.of();
  private long readAt = System.nanoTime() - MAX_AGE.toNanos();

  public Shares(String node, ConnectionRules path) {
    this.node = node;
    this.path = path;
  }

  @Override
  public synchronized List<Share> get() {
    if (System.nanoTime() - readAt >= MAX_AGE.toNanos()) {
      last = of(node, path.table(), path.traffic());
      readAt = System.nanoTime();
    }
    return last;
  }

  /** The node's shares, in the order of their addresses. */
  static List<Share> of(String node, List<SpreadAddress> table, Map<IpAddress, Traffic> traffic) {
    return table.stream()
        .filter(entry -> entry.backend(node).filter(Backend::mayHaveConnections).isPresent())
        .sorted(Comparator.comparing(SpreadAddress::address))
        .map(
            entry ->
                new Share(
                    entry.address(),
                    entry.share(node),
                    traffic.getOrDefault(entry.address(), new Traffic(0, 0))))
        .toList();
  }
}
