package io.herald.cluster;

import io.herald.lab.network.Namespace;

/** The kube-proxy mode, spelled as in its configuration. */
public enum ProxyMode {
  iptables,
  nftables,
  ipvs;

  /**
   * Whether this machine's kernel supports the mode; {@code somewhere} is any namespace to test it
   * in.
   */
  public boolean isPossible(Namespace somewhere) {
    return switch (this) {
      case iptables -> somewhere.run("iptables", "-t", "nat", "-nL").succeeded();
      case nftables -> somewhere.run("nft", "list", "ruleset").succeeded();
      case ipvs -> somewhere.run("ipvsadm", "-L", "-n").succeeded();
    };
  }

  /**
   * Returns a shell command that removes kube-proxy's forwarding rules. Tracked connections remain.
   */
  String removeRules() {
    var flushNat = "iptables -w -t nat -F; ip6tables -w -t nat -F";
    return switch (this) {
      case iptables -> flushNat;
      case nftables -> "nft flush table ip kube-proxy; nft flush table ip6 kube-proxy";
      case ipvs -> flushNat + "; ipvsadm -C; ip addr flush dev kube-ipvs0";
    };
  }
}
