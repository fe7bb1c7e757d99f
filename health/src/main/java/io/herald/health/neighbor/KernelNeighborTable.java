package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads the kernel's ARP table and default gateways from {@code /proc/net}, each with its
 * interface.
 */
public final class KernelNeighborTable {
  private static final String INCOMPLETE = "0x0";
  private static final String DEFAULT_IPV6 = "0".repeat(32) + " 00 ";
  private static final int IPV6_NEXT_HOP = 4;

  private static final int IPV6_DEVICE = 9;
  private static final int ARP_DEVICE = 5;

  /**
   * A host that the kernel reaches directly through the interface named {@code link}.
   *
   * @param router whether the host is a default gateway
   */
  record Neighbor(IpAddress address, String link, boolean router) {}

  private final Path folder;

  /**
   * Creates a reader of the files in {@code folder}, which is {@code /proc/net} except in tests.
   */
  KernelNeighborTable(Path folder) {
    this.folder = folder;
  }

  public static List<IpAddress> defaultRouters(String link) {
    return new KernelNeighborTable(Path.of("/proc/net"))
        .neighbors().stream()
            .filter(neighbor -> neighbor.router() && neighbor.link().equals(link))
            .map(Neighbor::address)
            .toList();
  }

  /**
   * Returns the IPv4 and IPv6 default gateways, followed by the resolved entries of the ARP table.
   * A file that cannot be read is skipped.
   */
  List<Neighbor> neighbors() {
    List<Neighbor> found = new ArrayList<>();
    for (String line : lines("route")) {
      // Parse a line of /proc/net/route. Its first columns are interface, destination and gateway,
      // and the addresses are hexadecimal in host byte order.
      String[] fields = line.split("\\s+", -1);
      if (fields.length > 2 && isZero(fields[1]) && !isZero(fields[2])) {
        byte[] bytes = HexFormat.of().parseHex(fields[2]);
        found.add(router(new byte[] {bytes[3], bytes[2], bytes[1], bytes[0]}, fields[0]));
      }
    }
    for (String line : lines("ipv6_route")) {
      String[] fields = line.split("\\s+", -1);
      if (line.startsWith(DEFAULT_IPV6) && !isZero(fields[IPV6_NEXT_HOP])) {
        found.add(router(HexFormat.of().parseHex(fields[IPV6_NEXT_HOP]), fields[IPV6_DEVICE]));
      }
    }
    for (String line : lines("arp")) {
      // Parse a line of /proc/net/arp. Its columns are IP address, hardware type, flags, MAC
      // address, mask and interface.
      String[] fields = line.split("\\s+", -1);
      if (fields.length > ARP_DEVICE && !fields[2].equals(INCOMPLETE)) {
        found.add(new Neighbor(IpAddress.parse(fields[0]), fields[ARP_DEVICE], false));
      }
    }
    return found;
  }

  private static boolean isZero(String hexadecimal) {
    return hexadecimal.chars().allMatch(digit -> digit == '0');
  }

  private static Neighbor router(byte[] bytes, String link) {
    return new Neighbor(IpAddress.of(bytes), link, true);
  }

  /** Returns the lines of a file without its header, or no lines if the file cannot be read. */
  private List<String> lines(String file) {
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(folder.resolve(file)));
      lines.removeIf(line -> line.startsWith("Iface") || line.startsWith("IP address"));
      return lines;
    } catch (IOException e) {
      return List.of();
    }
  }
}
