package io.herald.packets.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a fake {@code /sys/class/net}. */
class LinkScannerTest {

  private static final List<Cidr> ADDRESSES =
      List.of(Cidr.parse("192.168.1.1/24"), Cidr.parse("fe80::1/64"));
  private static final KernelRoutes ROUTES =
      new KernelRoutes(destination -> Optional.of(IpAddress.parse("192.168.1.1")));
  private static final int UP_BROADCAST_MULTICAST = 0x1003;

  @TempDir Path sys;
  private LinkScanner scanner;

  @BeforeEach
  void prepare() {
    scanner =
        new LinkScanner(sys, name -> ADDRESSES, ROUTES, List.of(Pattern.compile("^docker.*")));
  }

  private LinkScanner.Scan scan() {
    return scanner.scan(LinkScanner.Scan.NONE);
  }

  private Path device(String name, int flags) throws IOException {
    Path folder = Files.createDirectory(sys.resolve(name));
    Files.writeString(folder.resolve("flags"), "0x" + Integer.toHexString(flags) + "\n");
    Files.writeString(folder.resolve("type"), "1\n");
    Files.writeString(folder.resolve("ifindex"), "7\n");
    Files.writeString(folder.resolve("address"), "02:00:00:00:00:0a\n");
    Files.writeString(folder.resolve("carrier"), "1\n");
    return folder;
  }

  @Test
  void ethernet_isUsable() throws IOException {
    device("eth0", UP_BROADCAST_MULTICAST);
    LinkScanner.Scan scan = scan();
    assertThat(scan.links())
        .containsExactly(
            new Link("eth0", 7, MacAddress.parse("02:00:00:00:00:0a"), true, true, ADDRESSES));
    assertThat(scan.unusable()).isEmpty();
  }

  @Test
  void carrierLost_isUsableButReportsNoCarrier() throws IOException {
    Files.writeString(device("eth0", UP_BROADCAST_MULTICAST).resolve("carrier"), "0\n");
    assertThat(scan().links()).extracting(Link::carrier).containsExactly(false);
  }

  @Test
  void withoutBroadcast_doesNotUseArp() throws IOException {
    device("ppp0", 0x1001);
    assertThat(scan().links()).extracting(Link::arp).containsExactly(false);
  }

  @Test
  void excluded_isLeftOutWithTheReason() throws IOException {
    device("docker0", UP_BROADCAST_MULTICAST);
    device("bond0.docker", UP_BROADCAST_MULTICAST);
    LinkScanner.Scan scan = scan();
    assertThat(scan.links()).extracting(Link::name).containsExactly("bond0.docker");
    assertThat(scan.unusable()).containsExactly(Map.entry("docker0", "excluded by ^docker.*"));
  }

  @Test
  void parentFolderUnreadable_nothingChanges() throws IOException {
    device("eth0", UP_BROADCAST_MULTICAST);
    device("down", 0x1002);
    LinkScanner.Scan before = scan();
    Path file = Files.createFile(sys.resolve("no-folder"));
    scanner = new LinkScanner(file, name -> ADDRESSES, ROUTES, List.of());
    LinkScanner.Scan after = scanner.scan(before);
    assertThat(after.links()).isNotEmpty().isEqualTo(before.links());
    assertThat(after.unusable()).isNotEmpty().isEqualTo(before.unusable());
    assertThat(after.unreadable()).containsOnlyKeys(file.toString());
  }

  @Test
  void attributeUnreadable_thatInterfaceIsUnchanged_othersAreUpdated() throws IOException {
    Path broken = device("eth0", UP_BROADCAST_MULTICAST);
    device("eth1", UP_BROADCAST_MULTICAST);
    LinkScanner.Scan before = scan();
    for (String attribute : List.of("carrier", "flags")) {
      // The file can be opened but not read.
      Files.delete(broken.resolve(attribute));
      Files.createDirectory(broken.resolve(attribute));
      Files.writeString(sys.resolve("eth1").resolve("carrier"), "0\n");
      LinkScanner.Scan after = scanner.scan(before);
      assertThat(after.links()).extracting(Link::name).containsExactly("eth0", "eth1");
      assertThat(after.links()).extracting(Link::carrier).containsExactly(true, false);
      assertThat(after.unreadable()).containsOnlyKeys("eth0");
    }
  }

  @Test
  void addressesUnreadable_interfaceStaysAsItWas() throws IOException {
    device("eth0", UP_BROADCAST_MULTICAST);
    LinkScanner.Scan before = scan();
    scanner =
        new LinkScanner(
            sys,
            name -> {
              throw new SocketException("Too many open files");
            },
            ROUTES,
            List.of());
    LinkScanner.Scan after = scanner.scan(before);
    assertThat(after.links()).isNotEmpty().isEqualTo(before.links());
    assertThat(after.unreadable()).containsExactly(Map.entry("eth0", "Too many open files"));
  }

  /** The kernel answers EINVAL for a deleted interface until it has removed the directory. */
  @Test
  void interfaceThatIsBeingDeleted_hasVanished() throws IOException {
    Path invalid = Path.of("/sys/class/net/lo/speed");
    assumeTrue(Files.exists(invalid), "needs a file whose reading fails with EINVAL");
    Path flags = device("veth1", UP_BROADCAST_MULTICAST).resolve("flags");
    LinkScanner.Scan before = scan();
    Files.delete(flags);
    Files.createSymbolicLink(flags, invalid);

    LinkScanner.Scan after = scanner.scan(before);

    assertThat(after.unreadable()).isEmpty();
    assertThat(after.links()).isEmpty();
  }

  @Test
  void unreadable_neverSeenBefore_isNotListed() throws IOException {
    Files.delete(device("eth0", UP_BROADCAST_MULTICAST).resolve("flags"));
    Files.createDirectory(sys.resolve("eth0").resolve("flags"));
    assertThat(scan().links()).isEmpty();
  }

  /** The files mirror the kernel's layout, where the master is a symbolic link. */
  @Test
  void memberOfAVrf_isUsedDirectly() throws IOException {
    Path member = Files.createDirectory(device("eth0", UP_BROADCAST_MULTICAST).resolve("master"));
    Files.writeString(member.resolve("flags"), "0x4c1\n");
    device("vrf-blue", 0x4c1);
    LinkScanner.Scan scan = scan();
    assertThat(scan.links()).extracting(Link::name).containsExactly("eth0");
    assertThat(scan.unusable()).containsOnly(Map.entry("vrf-blue", "NOARP"));
  }

  /** A bond that balances incoming traffic answers ARP with a member's address. */
  @Test
  void bond_isKnownByItsMembersAddresses_too() throws IOException {
    Path bond = device("bond0", UP_BROADCAST_MULTICAST | 0x400);
    Files.writeString(
        Files.createDirectory(bond.resolve("bonding")).resolve("slaves"), "eth0 eth1\n");
    for (int i = 0; i < 2; i++) {
      Path member = Files.createDirectory(bond.resolve("lower_eth" + i));
      Files.writeString(member.resolve("address"), "02:00:00:00:00:0" + (char) ('a' + i) + "\n");
    }
    assertThat(scan().links())
        .singleElement()
        .satisfies(
            link ->
                assertThat(link.macs())
                    .containsExactly(
                        MacAddress.parse("02:00:00:00:00:0a"),
                        MacAddress.parse("02:00:00:00:00:0b")));
  }

  @Test
  void unusable_isLeftOutWithTheReason() throws IOException {
    device("down", 0x1002);
    device("noarp", 0x1083);
    Path bridge = Files.createDirectory(device("slave", UP_BROADCAST_MULTICAST).resolve("master"));
    Files.writeString(bridge.resolve("flags"), "0x1003\n");
    Files.writeString(device("tunnel", UP_BROADCAST_MULTICAST).resolve("type"), "65534\n");
    Files.delete(device("gone", UP_BROADCAST_MULTICAST).resolve("ifindex"));
    device("lo", 0x9);
    Files.writeString(sys.resolve("bonding_masters"), "bond0\n");
    LinkScanner.Scan scan = scan();
    assertThat(scan.links()).isEmpty();
    assertThat(scan.unusable())
        .containsEntry("down", "down")
        .containsEntry("noarp", "NOARP")
        .containsEntry("slave", "member of another interface")
        .containsEntry("tunnel", "not Ethernet")
        .containsEntry("gone", "vanished")
        .hasSize(5);
  }

  @Test
  void vlanOnABond_hasItsMembers_andChangesWithItsFailover() throws IOException {
    Path bond = device("bond0.20", UP_BROADCAST_MULTICAST).resolve("lower_bond0");
    Path bonding = Files.createDirectories(bond.resolve("bonding"));
    Files.writeString(bonding.resolve("slaves"), "eth1\n");
    Files.writeString(
        Files.createDirectory(bond.resolve("lower_eth1")).resolve("address"),
        "02:00:00:00:00:0b\n");
    Files.writeString(bonding.resolve("active_slave"), "eth0\n");
    LinkScanner.Scan before = scan();
    Files.writeString(bonding.resolve("active_slave"), "eth1\n");

    assertThat(scan()).isNotEqualTo(before);
    assertThat(scan().activeMembers()).containsEntry("bond0.20", List.of("eth1"));
    assertThat(before.links().get(0).macs()).contains(MacAddress.parse("02:00:00:00:00:0b"));
  }

  @Test
  void twoCardsInOneSubnet_theOneWithoutTheKernelsRoute_isBypassed() throws IOException {
    device("usb0", UP_BROADCAST_MULTICAST);
    device("wlan0", UP_BROADCAST_MULTICAST);
    var wifi = List.of(Cidr.parse("192.168.1.23/24"), Cidr.parse("fe80::2/64"));
    scanner =
        new LinkScanner(sys, name -> name.equals("usb0") ? ADDRESSES : wifi, ROUTES, List.of());

    assertThat(scan().links())
        .extracting(Link::bypassed)
        .containsExactly(Set.of(), Set.of(IpFamily.IPV4));
  }
}
