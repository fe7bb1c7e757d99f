package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;
import static io.herald.datapath.rules.Template.elements;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rules that accept frames for virtual MAC addresses, and return other nodes' beacons.
 *
 * <p>A beacon is a broadcast from a MAC address. It teaches switches the sender's port, makes the
 * kernel of a former owner give the address up, and proves the path if it comes back.
 */
public final class MacRules {
  public static final String NAME = "herald-mac";
  public static final String TABLE = "netdev " + NAME;

  /** The time after which the kernel forgets that a beacon came back. */
  public static final Duration ECHO_LIFETIME = Duration.ofSeconds(3);

  /**
   * A node accepts an address this long after its last renewal, which is longer than any stand-in.
   */
  public static final Duration ACCEPTANCE = Duration.ofMinutes(10);

  /** IEEE 802 reserves this EtherType for local use. The payload begins with "Hera". */
  private static final int ETHER_TYPE = 0x88b5;

  private static final int MAGIC = 0x48657261;
  private static final int MIN_FRAME = 60;
  private static final Pattern MAC = Pattern.compile("(?:\\p{XDigit}{2}:){5}\\p{XDigit}{2}");

  private static final String BEACON =
      """
      ether daddr != ff:ff:ff:ff:ff:ff update @echoes { ether daddr } accept
      delete @accepted$d { ether saddr }
      meta pkttype @reflecting limit rate 500/second burst 500 packets ether daddr set ether saddr ether saddr set $mac fwd to $device
      """;

  /**
   * The destination is rewritten, so that a bridge and later rules see an ordinary frame. All of
   * the node's traffic passes here, so each rule begins with its cheapest test.
   */
  private static final String INGRESS =
      """
      meta protocol %d @ll,112,32 %d goto beacon$d
      meta pkttype other ether daddr @accepted$d ether daddr set $mac meta pkttype set host
      """
          .formatted(ETHER_TYPE, MAGIC);

  private MacRules() {}

  /**
   * A script that writes the rules, and renews the addresses that each interface owns. Others stay
   * until a beacon or their timeout removes them, since clients may still use them.
   */
  public static String script(Map<Device, List<MacAddress>> owned) {
    StringBuilder script =
        new StringBuilder(
            """
        add table %1$s
        add set %1$s echoes { type ether_addr; flags dynamic, timeout; timeout %2$ds; size 4096; }
        add set %1$s reflecting { type pkt_type; flags timeout; timeout %3$ds; }
        flush set %1$s reflecting
        add element %1$s reflecting { broadcast }
        """
                .formatted(TABLE, ECHO_LIFETIME.toSeconds(), ACCEPTANCE.toSeconds()));
    owned.forEach(
        (device, macs) -> {
          String add = elements("$table accepted$d", macs.stream());
          // Adding an element does not renew its timeout, and deleting a missing one fails.
          String renew = add + add.replaceFirst("add", "delete") + add;
          Template template = Template.of(TABLE, IpFamily.IPV4).on(device);
          script
              .append(
                  template.expand(
                      "add set $table accepted$d { type ether_addr; flags dynamic, timeout; timeout %ds; size 4096; }\n"
                              .formatted(ACCEPTANCE.toSeconds())
                          + renew
                          + chain("$table beacon$d", BEACON)))
              .append(device.chains(TABLE, -10, template.expand(INGRESS)));
        });
    return script.toString();
  }

  /**
   * A script that deletes the chains of interfaces that are gone, which newer kernels would keep.
   */
  public static String removal(Set<Device> before, Set<Device> after) {
    Set<Integer> gone = new TreeSet<>();
    before.forEach(device -> gone.addAll(device.receivers().values()));
    after.forEach(device -> device.receivers().values().forEach(gone::remove));
    return gone.stream()
        .map(index -> Device.chainName(TABLE, index))
        .map(name -> chain(name, "") + "delete chain " + name + "\n")
        .collect(Collectors.joining());
  }

  /** The foreign MAC address with which an interface is tested before it owns any. */
  public static MacAddress testMac(Device device) {
    return new MacAddress(
        0x4600_0000_0000L | (Hashes.name(device.mac() + device.name()) & 0xff_ffff_ffffL));
  }

  public static byte[] beacon(MacAddress source) {
    return ByteBuffer.allocate(MIN_FRAME)
        .putInt(-1)
        .putShort((short) -1)
        .putLong(source.value() << 16 | ETHER_TYPE)
        .putInt(MAGIC)
        .array();
  }

  /** Reads the listing of the set {@code echoes}. */
  public static Set<MacAddress> parseEchoes(String listing) {
    return MAC.matcher(listing)
        .results()
        .map(match -> MacAddress.parse(match.group()))
        .collect(Collectors.toSet());
  }
}
