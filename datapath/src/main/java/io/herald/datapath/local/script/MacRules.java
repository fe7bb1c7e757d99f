package io.herald.datapath.local.script;

import static io.herald.datapath.kernel.script.Template.chain;
import static io.herald.datapath.kernel.script.Template.elements;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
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
 * Generates the nftables rules that accept the frames for this node's virtual MAC addresses, and
 * that send other nodes' beacons back to them.
 *
 * <p>A beacon is a broadcast frame whose source is a virtual MAC address, and it has three effects.
 * Switches learn the sender's port. The rules of a former owner stop accepting the MAC address, so
 * only one node accepts it even if a switch floods its frames. And if the beacon comes back, the
 * sender knows that the network delivers frames for that address.
 */
public final class MacRules {
  public static final String NAME = "herald-mac";
  public static final String TABLE = "netdev " + NAME;

  /**
   * How long the nftables set {@code echoes} lists a MAC address after another node has returned a
   * test broadcast from that address.
   */
  public static final Duration ECHO_LIFETIME = Duration.ofSeconds(3);

  /**
   * How long a node keeps accepting frames for a virtual MAC address after its speaker last renewed
   * the address. This is longer than other speakers answer ARP and NDP on behalf of a node whose
   * speaker is down.
   */
  public static final Duration ACCEPTANCE = Duration.ofMinutes(10);

  /**
   * The EtherType of the broadcasts that test virtual MAC addresses. IEEE 802 reserves it for local
   * experiments, so other software may use it too. The payload therefore begins with "Hera" to
   * identify Herald's frames.
   */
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
   * The ingress rules that recognize Herald's test broadcasts, and accept frames for this node's
   * virtual MAC addresses. They rewrite the destination to the interface's real MAC address, so
   * that a bridge and later rules see a normal frame. All of the node's traffic passes these rules,
   * so each begins with its cheapest test.
   */
  private static final String INGRESS =
      """
      meta protocol %d @ll,112,32 %d goto beacon$d
      meta pkttype other ether daddr @accepted$d ether daddr set $mac meta pkttype set host
      """
          .formatted(ETHER_TYPE, MAGIC);

  private MacRules() {}

  /**
   * Returns an nftables script that writes the rules, and renews the timeout of the given virtual
   * MAC addresses on each interface. Addresses from earlier calls are not removed, because clients
   * may still use them. They stay until they time out, or until another node broadcasts from them.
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
          // Renew the timeouts by adding, deleting and adding the elements again. Adding an
          // existing element does not renew its timeout, and deleting a missing element fails.
          String renew = add + add.replaceFirst("add", "delete") + add;
          Template template = Template.of(TABLE, IpFamily.IPV4).withDevice(device);
          script
              .append(
                  template.expand(
                      "add set $table accepted$d { type ether_addr; flags dynamic, timeout; timeout %ds; size 4096; }\n"
                              .formatted(ACCEPTANCE.toSeconds())
                          + renew
                          + chain("$table beacon$d", BEACON)))
              .append(Template.ingressChains(device, TABLE, -10, template.expand(INGRESS)));
        });
    return script.toString();
  }

  /**
   * Returns an nftables script that deletes the ingress chains of the interfaces that are in {@code
   * before} but not in {@code after}. Newer kernels keep such a chain when its interface is
   * removed.
   */
  public static String removal(Set<Device> before, Set<Device> after) {
    Set<Integer> gone = new TreeSet<>();
    before.forEach(device -> gone.addAll(device.receivers().values()));
    after.forEach(device -> device.receivers().values().forEach(gone::remove));
    return gone.stream()
        .map(index -> Template.ingressChainName(TABLE, index))
        .map(name -> chain(name, "") + "delete chain " + name + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns a made-up MAC address that is specific to an interface. Broadcasts from it test whether
   * the network carries additional MAC addresses, even before the interface has any virtual MAC
   * address.
   */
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

  /**
   * Parses the output of {@code nft list set} for the set {@code echoes}, and returns the MAC
   * addresses whose test broadcasts have come back.
   */
  public static Set<MacAddress> parseEchoes(String listing) {
    return MAC.matcher(listing)
        .results()
        .map(match -> MacAddress.parse(match.group()))
        .collect(Collectors.toSet());
  }
}
