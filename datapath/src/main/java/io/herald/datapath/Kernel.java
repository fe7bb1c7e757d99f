package io.herald.datapath;

import io.herald.datapath.rules.HostState;
import io.herald.datapath.rules.Ruleset;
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

/** Checks whether this node can run the rules, and reads what they depend on. */
public final class Kernel {
  private static final Path TCP_LOOSE = Path.of("/proc/sys/net/netfilter/nf_conntrack_tcp_loose");

  private static final Path DEVICES = Path.of("/sys/class/net");

  private Kernel() {}

  /** Reads the state. It throws {@link UncheckedIOException} if an interface vanishes meanwhile. */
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

  /** Returns an interface's MTU, unless it has just been removed. */
  public static OptionalInt mtu(String name) {
    try {
      return OptionalInt.of(
          Integer.parseInt(Files.readString(DEVICES.resolve(name).resolve("mtu")).strip()));
    } catch (IOException e) {
      return OptionalInt.empty();
    }
  }

  /**
   * Whether an Ethernet interface is a tap device, as VPNs have, or one of the kernel's tunnels.
   */
  public static boolean isTunnel(String name) {
    Path device = DEVICES.resolve(name);
    try {
      // GRE devices declare no type, but have the link index 0 unless they are bound to an
      // interface.
      return Files.exists(device.resolve("tun_flags"))
          || Files.readString(device.resolve("iflink")).strip().equals("0")
          || Files.readAllLines(device.resolve("uevent")).stream()
              .anyMatch(line -> line.matches("DEVTYPE=(vxlan|geneve|l2tpeth)"));
    } catch (IOException e) {
      return false;
    }
  }

  private static List<String> names(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }

  /** Why the rules cannot work on this node; empty if they can. */
  static String problem(Nft nft) throws InterruptedException {
    try {
      nft.check(Ruleset.sample());
      return "";
    } catch (IOException e) {
      return explain(e, nft);
    }
  }

  /** Returns whether the rules can reject packets. They also work without that. */
  static boolean canReject(Nft nft) throws InterruptedException {
    try {
      nft.check(Ruleset.rejectSample());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Why no address can be spread here although the rules work; empty if any can. */
  static String spreadingProblem() {
    return Files.exists(DEVICES.resolve("kube-ipvs0"))
        ? "kube-proxy runs in IPVS mode; use iptables or nftables mode, and delete the interface kube-ipvs0"
        : "";
  }

  /** The error of nft, with its usual cause. */
  static String explain(IOException failure, Nft nft) throws InterruptedException {
    // nft exits with the same status for these errors, so only its output tells them apart.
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
        ? "the kernel may lack one of the modules nft_fwd_netdev, nft_dup_ipv4, nft_dup_ipv6, nft_fib_ipv4, nft_fib_ipv6 and nft_hash ("
            + error
            + ")"
        : error;
  }

  /** Even listing tables needs the capability. */
  private static boolean hasNetAdmin(Nft nft) throws InterruptedException {
    try {
      nft.tables();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether conntrack adopts TCP connections whose beginning it has not seen, as by default. */
  static boolean tcpLoose() {
    try {
      return !Files.readString(TCP_LOOSE).strip().equals("0");
    } catch (IOException e) {
      // The file appears when the rules load the conntrack module.
      return true;
    }
  }
}
