package io.herald.datapath.kernel;

import io.herald.datapath.kernel.host.HostState;
import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests whether this node's kernel supports Herald's nftables rules. It also reads the kernel
 * settings and network interfaces on which the rules depend.
 */
public final class Kernel {
  private static final Path TCP_LOOSE = Path.of("/proc/sys/net/netfilter/nf_conntrack_tcp_loose");

  private static final Path DEVICES = Path.of("/sys/class/net");

  private Kernel() {}

  /**
   * Reads the ports of this node's bridges and the IP addresses of all its interfaces.
   *
   * @throws UncheckedIOException if an interface is removed during the call
   */
  public static HostState read() {
    try {
      Map<String, Map<String, Integer>> bridges = new HashMap<>();
      for (String name : names(DEVICES)) {
        for (String port : names(DEVICES.resolve(name).resolve("brif"))) {
          int index =
              Integer.parseInt(Files.readString(DEVICES.resolve(port).resolve("ifindex")).strip());
          bridges.computeIfAbsent(name, unused -> new HashMap<>()).put(port, index);
        }
      }
      Set<IpAddress> addresses =
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .map(IpAddress::of)
              .collect(Collectors.toSet());
      return new HostState(bridges, addresses);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the MTU of an interface, or an empty value if the interface has just been removed. */
  public static OptionalInt mtu(String name) {
    try {
      return OptionalInt.of(
          Integer.parseInt(Files.readString(DEVICES.resolve(name).resolve("mtu")).strip()));
    } catch (IOException e) {
      return OptionalInt.empty();
    }
  }

  /**
   * Returns whether an Ethernet interface is a tunnel: either a tap device, as VPNs use, or a GRE,
   * VXLAN, Geneve or L2TP device.
   */
  public static boolean isTunnel(String name) {
    Path device = DEVICES.resolve(name);
    try {
      // Recognize GRE devices by an iflink of 0, because their uevent file has no DEVTYPE. This
      // misses those that are bound to an underlying interface.
      return Files.exists(device.resolve("tun_flags"))
          || Files.readString(device.resolve("iflink")).strip().equals("0")
          || Files.readAllLines(device.resolve("uevent")).stream()
              .anyMatch(line -> line.matches("DEVTYPE=(vxlan|geneve|l2tpeth)"));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether the kernel supports IPv6. */
  public static boolean hasIpv6() {
    return Files.exists(Path.of("/proc/net/if_inet6"));
  }

  private static List<String> names(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }

  /**
   * Tests whether the kernel supports a kind of nftables rules, by running {@code nft --check} on
   * an example script. Returns why the rules cannot be loaded, or an empty string if they can.
   */
  public static String problem(Nft nft, String sample) throws InterruptedException {
    try {
      nft.check(sample);
      return "";
    } catch (IOException e) {
      return explain(e, nft);
    }
  }

  /** Returns whether the kernel would accept an nftables script. The script is not applied. */
  public static boolean accepts(Nft nft, String script) throws InterruptedException {
    try {
      nft.check(script);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns why this node cannot share an address's connections with other nodes even if Herald's
   * nftables rules load, or an empty string if it can. The only such reason is that kube-proxy runs
   * in IPVS mode.
   */
  public static String spreadingProblem() {
    return Files.exists(DEVICES.resolve("kube-ipvs0"))
        ? "kube-proxy runs in IPVS mode; use iptables or nftables mode, and delete the interface kube-ipvs0"
        : "";
  }

  /**
   * Returns the error message of {@code nft} for an operator, preceded by the likely cause if one
   * is known, such as a missing capability or kernel module.
   */
  public static String explain(IOException failure, Nft nft) throws InterruptedException {
    // Match the text of the error, because nft exits with the same status for all of these causes.
    String error = String.valueOf(failure.getMessage());
    if (error.contains("Operation not permitted")) {
      return (hasNetAdmin(nft)
              ? "the kernel refuses the rules although the speaker has the capability NET_ADMIN, as it does in a user namespace such as an unprivileged container"
              : "the speaker lacks the capability NET_ADMIN")
          + " ("
          + error
          + ")";
    }
    return error.contains("Could not process rule")
        ? "a kernel module is probably missing, or SELinux keeps the speaker from loading it ("
            + error
            + ")"
        : error;
  }

  /**
   * Returns whether this process has {@code NET_ADMIN}. The test is to list the nftables tables,
   * which needs that capability.
   */
  private static boolean hasNetAdmin(Nft nft) throws InterruptedException {
    try {
      nft.tables();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether conntrack adopts TCP connections whose beginning it has not seen. This is the
   * sysctl {@code nf_conntrack_tcp_loose}, which is on by default.
   */
  public static boolean tcpLoose() {
    try {
      return !Files.readString(TCP_LOOSE).strip().equals("0");
    } catch (IOException e) {
      // Assume the kernel's default. The sysctl file is missing until Herald's nftables rules have
      // caused the conntrack module to load.
      return true;
    }
  }
}
