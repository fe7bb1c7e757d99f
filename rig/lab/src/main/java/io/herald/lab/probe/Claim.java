package io.herald.lab.probe;

/**
 * A frame in which a MAC address claimed an IP address.
 *
 * @param at the arrival time, as {@link System#nanoTime()}
 * @param address the IP address
 * @param mac the claiming MAC address, in lower case with colons
 */
public record Claim(long at, String address, String mac, Kind kind) {
  /** The kinds of claim. */
  public enum Kind {
    /** A reply to a query: an ARP reply to a host, or a solicited advertisement. */
    ANSWER,
    /** An unsolicited frame: gratuitous ARP in either form, or an unsolicited advertisement. */
    ANNOUNCEMENT
  }
}
