package io.herald.allocator.explain;

import java.util.List;

/**
 * The allocator's answer to the commands about who has which address, and what is free. The
 * components' names are those of the JSON fields.
 *
 * @param complete always true, so that the reply of a release without this answer reads as false
 * @param addresses the addresses that are not free, in ascending order
 */
public record AddressesAnswer(boolean complete, List<Entry> addresses, List<Pool> pools) {

  /**
   * An address that is not free.
   *
   * @param state {@link #USED}, {@link #OCCUPIED}, {@link #RESERVED} or {@link #REMEMBERED}
   * @param services the Services that have the address, or for which it is kept
   * @param planned the node that should announce the address on layer 2, or an empty string
   * @param routed whether BGP announces the address
   * @param spread whether a Service asks to spread the address's connections over the nodes
   * @param since when the address moved to the planned node, or when its Service lost it; empty if
   *     that is unknown
   * @param reservedFor the Service that a reservation names, or an empty string
   * @param until when a remembered address is forgotten, or an empty string
   * @param note the above in words, or the host that occupies the address
   */
  public record Entry(
      String address,
      String pool,
      String state,
      List<String> services,
      String planned,
      boolean routed,
      boolean spread,
      String since,
      String reservedFor,
      String until,
      String note) {

    public static final String USED = "used";
    public static final String OCCUPIED = "occupied";
    public static final String RESERVED = "reserved";
    public static final String REMEMBERED = "remembered";
  }

  /**
   * The free addresses of a pool.
   *
   * @param free ranges and single addresses, in ascending order
   * @param leases how many more addresses a DHCP pool may lease
   * @param note what the ranges do not show, or an empty string
   */
  public record Pool(String pool, List<String> free, long leases, String note) {}
}
