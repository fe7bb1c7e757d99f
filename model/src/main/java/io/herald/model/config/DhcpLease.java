package io.herald.model.config;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A DHCP lease for a Service address, which Herald holds or is requesting.
 *
 * @param mac the client hardware address. Each lease has its own, which identifies it
 * @param service the namespace and name of the Service for which the lease was first requested.
 *     Other Services may share its address
 * @param revision a number that grows with each change of the address or the grant, so that the
 *     newer of two copies can be chosen. It starts at the time of the first request in
 *     milliseconds, so that it exceeds the revision of a released lease with the same MAC address
 * @param previous the address that the lease had before its address last changed
 * @param grant the DHCP server's confirmation; empty until a server has confirmed the address
 */
public record DhcpLease(
    MacAddress mac,
    String service,
    long revision,
    Optional<IpAddress> address,
    Optional<IpAddress> previous,
    Optional<Grant> grant,
    Attempt attempt) {

  /**
   * Orders copies of a lease from the oldest to the newest. The revision is compared before the
   * number of failed attempts, so that a copy with a server's answer wins over the copy of a
   * disconnected node, however often that node has tried.
   */
  private static final Comparator<DhcpLease> BY_AGE =
      Comparator.comparingLong(DhcpLease::revision)
          .thenComparingInt(lease -> lease.attempt.failures())
          .thenComparing(lease -> lease.attempt.node());

  /**
   * A DHCP server's confirmation (DHCPACK) of a lease.
   *
   * @param nextHop the MAC address of the server or its relay agent
   * @param seconds the total duration of the lease
   */
  public record Grant(IpAddress server, MacAddress nextHop, Instant expires, long seconds) {}

  /**
   * The latest attempt to obtain or renew a DHCP lease.
   *
   * @param failures the number of consecutive attempts that have failed
   * @param problem why the latest attempt failed, or an empty string
   */
  public record Attempt(String node, int failures, String problem) {
    public static final Attempt NONE = new Attempt("", 0, "");
  }

  /**
   * Creates a lease that a Service needs, but that has not been requested from a DHCP server yet.
   */
  public static DhcpLease requested(MacAddress mac, String service, Instant now) {
    return new DhcpLease(
        mac,
        service,
        now.toEpochMilli(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Attempt.NONE);
  }

  /** Returns the newer one of two copies of a lease. */
  public DhcpLease merge(DhcpLease other) {
    return BY_AGE.compare(other, this) > 0 ? other : this;
  }

  public boolean isExpired(Instant now) {
    return grant.filter(last -> !now.isBefore(last.expires())).isPresent();
  }

  /**
   * Returns whether two copies of a lease differ at most in what a routine renewal changes, such as
   * the expiry and the node that renewed the lease.
   */
  public boolean isSameExceptForRenewals(DhcpLease other) {
    return mac.equals(other.mac)
        && service.equals(other.service)
        && address.equals(other.address)
        && previous.equals(other.previous)
        && grant.map(Grant::server).equals(other.grant.map(Grant::server))
        && attempt.failures() == other.attempt.failures();
  }

  public DhcpLease granted(IpAddress next, Grant terms, String node) {
    return new DhcpLease(
        mac,
        service,
        revision + 1,
        Optional.of(next),
        address.filter(old -> !old.equals(next)).or(() -> previous),
        Optional.of(terms),
        new Attempt(node, 0, ""));
  }

  public DhcpLease failed(String node, String problem) {
    return new DhcpLease(
        mac,
        service,
        revision,
        address,
        previous,
        grant,
        new Attempt(node, attempt.failures() + 1, problem));
  }

  /**
   * Returns a copy of the lease that has expired by the given time. This records that the DHCP
   * server has refused to extend the lease.
   */
  public DhcpLease expiredAt(Instant now) {
    return isExpired(now)
        ? this
        : new DhcpLease(
            mac,
            service,
            revision + 1,
            address,
            previous,
            grant.map(last -> new Grant(last.server(), last.nextHop(), now, last.seconds())),
            attempt);
  }

  /**
   * Returns a copy of the lease with an address that a Service's status already shows, but that no
   * DHCP server has confirmed. The revision stays the same, so that a server's later answer wins in
   * {@link #merge}.
   */
  public DhcpLease withUnconfirmedAddress(IpAddress used) {
    return new DhcpLease(
        mac, service, revision, Optional.of(used), previous, Optional.empty(), Attempt.NONE);
  }

  /**
   * Returns a copy of the lease without its address and its server's confirmation, so that a new
   * address is requested. This is for an address that the pool must not use.
   */
  public DhcpLease withoutAddress() {
    return new DhcpLease(
        mac, service, revision + 1, Optional.empty(), address, Optional.empty(), Attempt.NONE);
  }
}
