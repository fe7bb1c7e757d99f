package io.herald.model.state;

import java.util.List;

/**
 * The section {@code allocator} of a speaker's {@code /state}. A speaker whose allocator is not
 * writing the plan reports only {@code holding} and {@code term}, so the other components read as
 * empty. The components' names are released JSON field names.
 *
 * @param holding whether this speaker's allocator holds the Lease
 * @param planning whether this speaker's allocator writes the plan, with or without the Lease
 * @param term the number of the period in which this allocator last held the Lease; a later holder
 *     has a higher number
 * @param apiReachable whether the allocator can read from the API server
 * @param problems the errors and warnings about the latest configuration
 * @param quarantined the addresses that the allocator withholds because another host uses them
 * @param moves the last move of each address that has moved
 */
public record AllocatorSection(
    boolean holding,
    boolean planning,
    long term,
    boolean apiReachable,
    List<ObjectProblem> problems,
    List<PoolEntry> pools,
    List<UnassignedService> unassigned,
    List<UnannouncedAddress> unannounced,
    List<String> quarantined,
    List<LastMove> moves,
    List<String> cordoned) {

  /** An error or a warning about a field of a configuration object, such as an IPAddressPool. */
  public record ObjectProblem(
      String severity, String object, String field, String message, String fix) {}

  /** The numbers of assigned and available addresses in a pool. */
  public record PoolEntry(
      String pool,
      long assignedIPv4,
      long assignedIPv6,
      long availableIPv4,
      long availableIPv6,
      Network network) {}

  /**
   * The DHCP leases and the IPv6 prefix that a pool has obtained from the network. Both are empty
   * for a pool with fixed addresses.
   */
  public record Network(List<Lease> leases, String ipv6Prefix) {}

  /** A DHCP lease for a Service, with the fields that {@link NetworkStateJson} writes. */
  public record Lease(
      String service,
      String mac,
      long revision,
      String node,
      String address,
      String previousAddress,
      String server,
      String serverMAC,
      String expires,
      long seconds,
      long failures,
      String problem) {}

  /** A Service that has no address, and the reason. */
  public record UnassignedService(String service, String reason) {}

  /** An assigned address that no node can announce, and the reason. */
  public record UnannouncedAddress(String address, String reason) {}

  /** The last move of an address from one node to another. {@code at} is a time in RFC 3339. */
  public record LastMove(String address, String from, String to, String at, String reason) {}
}
