package io.herald.lab.network;

import java.util.HexFormat;

/**
 * The addresses of one host on the lab's LAN.
 *
 * @param prefix4 the prefix length of the LAN's IPv4 network
 * @param prefix6 the prefix length of the LAN's IPv6 network
 * @param mac its MAC address, lower case with colons
 */
public record HostAddresses(String ipv4, int prefix4, String ipv6, int prefix6, String mac) {

  /** The link-local address that Linux derives from the MAC address (RFC 4291, appendix A). */
  public String linkLocal() {
    var octets = HexFormat.ofDelimiter(":").parseHex(mac);
    return Addresses.text(
        new byte[] {
          (byte) 0xfe,
          (byte) 0x80,
          0,
          0,
          0,
          0,
          0,
          0,
          (byte) (octets[0] ^ 2),
          octets[1],
          octets[2],
          (byte) 0xff,
          (byte) 0xfe,
          octets[3],
          octets[4],
          octets[5]
        });
  }
}
