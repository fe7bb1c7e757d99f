package io.herald.datapath;

import io.herald.datapath.rules.Ruleset;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks whether this node can run the rules. */
final class Kernel {
  private static final Path TCP_LOOSE = Path.of("/proc/sys/net/netfilter/nf_conntrack_tcp_loose");

  private Kernel() {}

  /** Why the rules cannot work on this node; empty if they can. */
  static String problem(Nft nft) throws InterruptedException {
    try {
      if (NetworkInterface.getByName("kube-ipvs0") != null) {
        return "kube-proxy runs in IPVS mode; use iptables or nftables mode, and delete the interface kube-ipvs0";
      }
      nft.check(Ruleset.sample());
      return "";
    } catch (IOException e) {
      return explain(e);
    }
  }

  /** The error of nft, with its usual cause. */
  static String explain(IOException failure) {
    String error = String.valueOf(failure.getMessage());
    if (error.contains("Operation not permitted")) {
      return "the speaker lacks the capability NET_ADMIN (" + error + ")";
    }
    return error.contains("Could not process rule")
        ? "the kernel may lack one of the modules nft_fwd_netdev, nft_dup_ipv4, nft_dup_ipv6 and nft_hash ("
            + error
            + ")"
        : error;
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
