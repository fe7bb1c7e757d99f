package io.herald.model.config;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A DHCP lease that Herald has, or asks for.
 *
 * @param mac the client hardware address, which identifies the lease
 * @param service the namespace and name of the Service for which it was first requested; others may
 *     share its address
 * @param revision grows with each change of the address or the grant. It starts at the time of the
 *     first request in milliseconds, so that it is above that of a released lease with this MAC
 * @param previous the address before the last renumbering
 * @param grant empty until a server has confirmed the address
 */
public record DhcpLease(
    MacAddress mac,
    String service,
    long revision,
    Optional<IpAddress> address,
    Optional<IpAddress> previous,
    Optional<Grant> grant,
    Attempt attempt) {

  /** Failed attempts never outrank a server's answer, however many a disconnected node makes. */
  private static final Comparator<DhcpLease> BY_AGE =
      Comparator.comparingLong(DhcpLease::revision)
          .thenComparingInt(lease -> lease.attempt.failures())
          .thenComparing(lease -> lease.attempt.node());

  /**
   * A server's confirmation.
   *
   * @param nextHop the MAC address of the server or its relay
   * @param seconds the whole duration of the lease
   */
  public record Grant(IpAddress server, MacAddress nextHop, Instant expires, long seconds) {}

  /**
   * The last attempt to obtain or renew the lease.
   *
   * @param failures the number of consecutive attempts that failed
   * @param problem why the last one failed, or an empty string
   */
  public record Attempt(String node, int failures, String problem) {
    public static final Attempt NONE = new Attempt("", 0, "");
  }

  /** Creates a lease that no server has been asked for yet. */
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

  /** Whether the two differ at most in their expiry, and in the node that renewed them. */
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

  /** Returns the lease after its server has refused to extend it. */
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

  /** Returns the lease with an address from a Service's status. A speaker's result outranks it. */
  public DhcpLease assuming(IpAddress used) {
    return new DhcpLease(
        mac, service, revision, Optional.of(used), previous, Optional.empty(), Attempt.NONE);
  }

  /** Returns the lease without its address, which cannot be used. */
  public DhcpLease withoutAddress() {
    return new DhcpLease(
        mac, service, revision + 1, Optional.empty(), address, Optional.empty(), Attempt.NONE);
  }
}
