package io.herald.dynamicpools.dhcp;

import io.herald.model.config.DhcpLease;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * Decides which node makes the next attempt to obtain or renew a DHCP lease, and when. Every
 * speaker computes this by itself from the replicated state of the lease.
 */
final class LeaseTurns {
  private static final long MIN_RENEWAL_SECONDS = 5;

  /**
   * The longest interval between renewals, however long the lease is. Only a renewal shows that a
   * DHCP server has lost its database, and restores the lease there.
   */
  private static final long MAX_RENEWAL_SECONDS = 120;

  private static final long RETRY_STEP_SECONDS = 2;
  private static final long MAX_RETRY_SECONDS = 30;

  private LeaseTurns() {}

  /**
   * Returns the node that makes the next attempt for a lease. The same node continues as long as it
   * succeeds and is alive. After a failure, the next node in the order of names tries, because
   * perhaps only the last one cannot reach the DHCP server.
   *
   * @param nodes the nodes with a live speaker on the lease's subnet
   */
  static Optional<String> nextNode(DhcpLease lease, NavigableSet<String> nodes) {
    DhcpLease.Attempt last = lease.attempt();
    return Optional.ofNullable(
            last.failures() == 0 ? nodes.ceiling(last.node()) : nodes.higher(last.node()))
        .or(() -> nodes.stream().findFirst());
  }

  /**
   * Returns how long to wait after a DHCP attempt before making the next one. After a renewal, this
   * is half of the lease time, but between {@link #MIN_RENEWAL_SECONDS} and {@link
   * #MAX_RENEWAL_SECONDS}. After a failure, it is {@link #RETRY_STEP_SECONDS} for each consecutive
   * failure, up to {@link #MAX_RETRY_SECONDS}.
   *
   * @param before the lease before the attempt
   * @param lease the lease after the attempt
   */
  static Duration pause(DhcpLease before, DhcpLease lease) {
    if (lease.grant().isPresent() && !lease.address().equals(before.address())) {
      // Renew a newly granted address soon, to confirm it. Two nodes may have requested the lease
      // at once and received different addresses, and only the server knows which one it has kept.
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
