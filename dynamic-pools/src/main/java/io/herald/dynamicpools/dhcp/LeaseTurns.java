package io.herald.dynamicpools.dhcp;

import io.herald.model.config.DhcpLease;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;

/** Decides which node makes the next attempt for a lease, and when. */
final class LeaseTurns {
  private static final long MIN_RENEWAL_SECONDS = 5;

  /** A server that has lost its database learns of a long lease again within this time. */
  private static final long MAX_RENEWAL_SECONDS = 120;

  private static final long RETRY_STEP_SECONDS = 2;
  private static final long MAX_RETRY_SECONDS = 30;

  private LeaseTurns() {}

  /**
   * A node keeps a lease while it succeeds. A failure passes the turn on, since it may be only that
   * node that cannot reach the server.
   *
   * @param nodes the live speakers on the lease's subnet
   */
  static Optional<String> nextNode(DhcpLease lease, NavigableSet<String> nodes) {
    DhcpLease.Attempt last = lease.attempt();
    return Optional.ofNullable(
            last.failures() == 0 ? nodes.ceiling(last.node()) : nodes.higher(last.node()))
        .or(() -> nodes.stream().findFirst());
  }

  /**
   * Returns the time from the attempt that turned {@code before} into {@code lease} to the next.
   */
  static Duration pause(DhcpLease before, DhcpLease lease) {
    if (lease.grant().isPresent() && !lease.address().equals(before.address())) {
      // Two nodes may have asked at once, and only the server knows which address it has kept.
      return Duration.ofSeconds(MIN_RENEWAL_SECONDS);
    }
    int failures = lease.attempt().failures();
    return Duration.ofSeconds(
        failures > 0
            ? Math.min(RETRY_STEP_SECONDS * failures, MAX_RETRY_SECONDS)
            : lease
                .grant()
                .map(
                    grant ->
                        Math.max(
                            MIN_RENEWAL_SECONDS,
                            Math.min(grant.seconds() / 2, MAX_RENEWAL_SECONDS)))
                .orElse(0L));
  }
}
