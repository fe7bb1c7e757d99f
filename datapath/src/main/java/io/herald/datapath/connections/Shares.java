package io.herald.datapath.connections;

import io.herald.model.net.IpAddress;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Supplies this node's share of the traffic of each spread address, for metrics and status pages.
 * Thread-safe.
 */
public final class Shares implements Supplier<List<Shares.Share>> {
  /**
   * How long the traffic counters are cached, because reading them starts an {@code nft} process.
   */
  private static final Duration MAX_AGE = Duration.ofMillis(500);

  /**
   * This node's share of one spread address for which it may have connections.
   *
   * @param ratio the fraction of the address's new connections that this node gets, from 0 to 1
   */
  public record Share(IpAddress address, double ratio, Traffic traffic) {}

  private final String node;
  private final ConnectionRules rules;
  private List<Share> last = List.of();
  private long readAt = System.nanoTime() - MAX_AGE.toNanos();

  public Shares(String node, ConnectionRules rules) {
    this.node = node;
    this.rules = rules;
  }

  @Override
  public synchronized List<Share> get() {
    if (System.nanoTime() - readAt >= MAX_AGE.toNanos()) {
      last = of(node, rules.spreadAddresses(), rules.traffic());
      readAt = System.nanoTime();
    }
    return last;
  }

  /**
   * Returns the node's share of each spread address for which it may have connections, sorted by
   * address.
   */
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
