package io.herald.lab.probe;

/**
 * The parameters of a probe.
 *
 * @param address the target address
 * @param port the target port; unused by ARP and NDP
 * @param intervalMillis the time between two requests
 * @param timeoutMillis the time after which an unanswered request is lost
 * @param emptyCache whether to clear the address's neighbor entry before each request
 */
public record ProbeSpec(
    Kind kind,
    String address,
    int port,
    double intervalMillis,
    double timeoutMillis,
    boolean emptyCache) {

  /** The kinds of probe. */
  public enum Kind {
    /** A datagram to an echo server, always from the same port. */
    UDP,
    /** A new connection and an HTTP request on it. */
    TCP,
    /** A broadcast ARP request or a multicast neighbor solicitation. */
    NEIGHBOR
  }

  /** A UDP probe every 5 ms. */
  public static ProbeSpec udp(String address, int port) {
    return new ProbeSpec(Kind.UDP, address, port, 5, 1000, false);
  }

  /** A TCP probe every 5 ms. */
  public static ProbeSpec tcp(String address, int port) {
    return new ProbeSpec(Kind.TCP, address, port, 5, 1000, false);
  }

  /** An ARP or NDP probe every 5 ms. */
  public static ProbeSpec neighbor(String address) {
    return new ProbeSpec(Kind.NEIGHBOR, address, 0, 5, 1000, false);
  }

  public ProbeSpec every(double millis) {
    return new ProbeSpec(kind, address, port, millis, timeoutMillis, emptyCache);
  }

  /** Returns a copy with a different timeout for each request. */
  public ProbeSpec timeout(double millis) {
    return new ProbeSpec(kind, address, port, intervalMillis, millis, emptyCache);
  }

  /** Returns a copy that clears the neighbor entry before each request. */
  public ProbeSpec withEmptyCache() {
    return new ProbeSpec(kind, address, port, intervalMillis, timeoutMillis, true);
  }

  long intervalNanos() {
    return Math.round(intervalMillis * 1e6);
  }

  long timeoutNanos() {
    return Math.round(timeoutMillis * 1e6);
  }
}
