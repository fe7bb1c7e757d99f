package io.herald.lab.e2e;

import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HexFormat;

/**
 * The lab's client, as it floods the LAN with forged frames and datagrams. Each flood has a fixed
 * length, and at most 20,000 packets a second, so that the speakers get to read most of it.
 */
final class HostileFrames {
  /** Sends an Ethernet frame, in whose hexadecimal text each NNNN becomes a counter. */
  private static final String SEND_FRAMES =
      """
      my ($count, $template) = @ARGV;
      open(my $file, "<", "/sys/class/net/eth0/ifindex") or die; my $index = <$file>;
      socket(my $raw, 17, 3, 0) or die "socket: $!";
      my $to = pack("S n i S C C a8", 17, 0, $index, 0, 0, 0, "");
      for my $i (1 .. $count) {
        my $counter = sprintf("%04x", $i & 0xffff);
        my $frame = pack("H*", $template =~ s/NNNN/$counter/gr);
        if (substr($frame, 12, 2) eq "\\x86\\xdd") {
          my $sum = 58 + length($frame) - 54;
          $sum += $_ for unpack("n*", substr($frame, 22));
          $sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
          substr($frame, 56, 2) = pack("n", ~$sum & 0xffff);
        }
        send($raw, $frame, 0, $to);
        select(undef, undef, undef, 0.005) unless $i % 100;
      }
      """;

  /** Sends datagrams, each from another source port or to the next of the destination ports. */
  private static final String SEND_DATAGRAMS =
      """
      use Socket;
      my ($count, $address, $payload, @ports) = @ARGV;
      for my $i (0 .. $count - 1) {
        socket(my $udp, AF_INET, SOCK_DGRAM, 0) or die "socket: $!";
        setsockopt($udp, SOL_SOCKET, SO_BROADCAST, 1);
        bind($udp, sockaddr_in(2000 + int($i / @ports) % 60000, INADDR_ANY));
        send($udp, pack("H*", $payload), 0, sockaddr_in($ports[$i % @ports], inet_aton($address)));
        select(undef, undef, undef, 0.005) unless $i % 100;
      }
      """;

  private static final Duration FLOOD_TIMEOUT = Duration.ofMinutes(3);

  private static final String BROADCAST = "ffffffffffff";

  private final Lab lab;
  private final String ownMac;

  HostileFrames(Lab lab) {
    this.lab = lab;
    this.ownMac = lab.clientHost().addresses().mac().replace(":", "");
  }

  /** Sends gratuitous ARP requests which state that a node has an address. */
  void claimFor(Node node, String address, int count) {
    String mac = node.host().addresses().mac().replace(":", "");
    sendFrames(count, arpRequest(mac, hex(address), address));
  }

  /** Sends ARP requests for an address, each from another client. */
  void askFor(String address, int count) {
    sendFrames(count, arpRequest("02aa0000NNNN", "0a63NNNN", address));
  }

  private String arpRequest(String senderMac, String sender, String target) {
    return BROADCAST
        + ownMac
        + "0806"
        + "0001080006040001"
        + senderMac
        + sender
        + "000000000000"
        + hex(target);
  }

  /**
   * Sends SYN-ACKs to a source port of a node's forwarding check, which answer none of its probes.
   */
  void answerProbesOf(Node node, int count) {
    var addresses = node.host().addresses();
    String ipv4 = "450000280000400040060000" + "0a63NNNN" + hex(addresses.ipv4());
    String tcp = "01bbfa00" + "NNNNNNNN" + "NNNNNNNN" + "5012ffff00000000";
    sendFrames(count, addresses.mac().replace(":", "") + ownMac + "0800" + ipv4 + tcp);
  }

  /** Sends router advertisements, each with another prefix. */
  void advertisePrefixes(int count) {
    String ipv6 = "6000000000303aff" + hex("fe80::99") + hex("ff02::1");
    String advertisement = "8600000040000000" + "0000000000000000";
    String prefix = "030440c0" + "0000003c0000003c00000000" + "20010db8NNNN0000" + "0".repeat(16);
    sendFrames(count, "333300000001" + ownMac + "86dd" + ipv6 + advertisement + prefix);
  }

  /** Broadcasts DHCP offers that answer no request. */
  void offerLeases(int count) {
    String offer = "02010600" + "0".repeat(2 * 232) + "63825363" + "350102ff";
    sendDatagrams(count, "10.20.255.255", offer, "68");
  }

  void sendDatagrams(int count, String address, String payload, String ports) {
    perl(SEND_DATAGRAMS, count + " " + address + " " + payload + " " + ports);
  }

  private void sendFrames(int count, String frame) {
    perl(SEND_FRAMES, count + " " + frame);
  }

  private void perl(String program, String arguments) {
    lab.clientHost()
        .namespace()
        .runWithInput(FLOOD_TIMEOUT, program, ("perl - " + arguments).split(" ", -1))
        .orThrow("the flood");
  }

  private static String hex(String address) {
    try {
      return HexFormat.of().formatHex(InetAddress.getByName(address).getAddress());
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
