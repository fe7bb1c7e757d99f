package io.herald.cluster;

/**
 * Imitates a virtual machine of KubeVirt with the masquerade binding. The guest is a pod that has
 * no network except a link to a launcher pod, which forwards everything to it. A migration moves
 * that link to another launcher, so the guest's sockets survive.
 */
final class VirtualMachine {
  private static final String ENABLE_IPV6 =
      "sysctl -qw net.ipv6.conf.default.disable_ipv6=0 net.ipv6.conf.default.accept_dad=0\n";

  private RunningPod launcher;

  VirtualMachine(RunningPod guest, RunningPod first) {
    prepare(first);
    guest.run(
        ENABLE_IPV6
            + """
            ip link set eth0 down
            ip link add eth1 up type veth peer name tap0 netns %d
            ip address add 10.0.2.2/24 dev eth1
            ip address add fd10:0:2::2/120 dev eth1
            ip route add default via 10.0.2.1
            ip route add default via fd10:0:2::1
            """
                .formatted(first.process().pid()));
    plug(first);
    launcher = first;
  }

  /**
   * Makes a pod forward its traffic to the guest. The guest cannot start a flow, because its
   * retransmission would otherwise occupy the ports that the client's next packet needs.
   */
  static void prepare(RunningPod launcher) {
    launcher.run(
        ENABLE_IPV6
            + """
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
            nft 'table inet guest {
              chain translate {
                type nat hook prerouting priority -100
                iifname eth0 meta nfproto ipv4 meta l4proto tcp dnat ip to 10.0.2.2
                iifname eth0 meta nfproto ipv6 meta l4proto tcp dnat ip6 to fd10:0:2::2
              }
              chain restrict {
                type filter hook forward priority 0
                iifname eth0 oifname eth0 drop
                iifname tap0 ct state { new, invalid } drop
              }
            }'
            """);
  }

  RunningPod launcher() {
    return launcher;
  }

  /**
   * Moves the guest to a launcher that has been {@linkplain #prepare prepared}. The guest first
   * finishes its replies, because a client that waits for a lost one would never send again.
   */
  void migrate(RunningPod next) {
    launcher.run(
        """
        nft insert rule inet guest restrict oifname tap0 drop
        sleep 0.3
        ip link set tap0 netns %d
        """
            .formatted(next.process().pid()));
    plug(next);
    launcher = next;
  }

  private static void plug(RunningPod launcher) {
    launcher.run(
        """
        ip address add 10.0.2.1/24 dev tap0
        ip address add fd10:0:2::1/120 dev tap0
        ip link set tap0 up
        """);
  }
}
