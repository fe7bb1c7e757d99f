package io.herald.datapath.connections.script;

import static io.herald.datapath.kernel.script.Template.chain;

import io.herald.datapath.connections.routing.ObservedProbe;
import io.herald.datapath.connections.routing.ObservedProbe.Stage;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.report.PodReach;
import java.util.List;

/**
 * Generates the nftables rules that send other nodes' {@link PathProbe} packets back, and that
 * record how far this node's own probes get. The TTL identifies each step. A probe for a spread
 * address travels as follows:
 *
 * <ol>
 *   <li>The speaker sends the probe with TTL 44 to another node, whose rules send it back with 43.
 *   <li>The probe passes this node's hooks like a client's packet. The rules send a copy to the
 *       other node with TTL 42, in the way that they pass on packets of unknown connections. The
 *       original is routed, and then dropped in the forward hook.
 *   <li>The other node sends the copy back with TTL 41.
 * </ol>
 *
 * <p>These probes bypass conntrack, so no Service, pod or network policy affects them. A second
 * kind of probe starts with TTL 40, comes back with 39, and goes on to a pod. The pod's reply shows
 * through which interface replies leave.
 *
 * <p>A third kind tests the nodes of a {@code Ring}, and makes the same two round trips. Each step
 * uses {@code dup}, so no netdev hook is needed. The TTL falls from 60 in steps of four, which a
 * node that merely routes the probe cannot imitate.
 */
final class ProbeRules {

  static final String SET =
      """
      add set $ip $table probes { type $type . inet_proto . inet_service . classid; \
      flags dynamic, timeout; timeout %ds; size 16384; }
      """
          .formatted(ObservedProbe.LIFETIME.toSeconds());

  static final String DEVICE_SETS =
      """
      add map netdev $table peers$d { type ether_addr : $type; }
      add map $ip $table peers$d { type ether_addr : $type; }
      add set $ip $table addresses$d { type $type; }
      add set $ip $table returned$d { type ether_addr; flags dynamic, timeout; timeout %ds; size 4096; }
      """
          .formatted(ObservedProbe.LIFETIME.toSeconds());

  /** The amount by which each node lowers the TTL of a ring's probe. */
  static final int RING_STEP = 4;

  /** The TTL of a ring's probe that has made both round trips. */
  static final int RING_LAST_TTL = 48;

  private static final String RING_STEPS =
      """
      $ttl 48 update @returned$d { ether saddr } drop
      $ttl 52 $ttl set 49
      $ttl 56 $ttl set 53
      $ttl 60 $ttl set 57
      update @ring_lease { meta pkttype } dup to ether saddr map @peers$d device meta iif
      """;

  /**
   * The netdev ingress rules for probes. They send another node's probe back (TTL 44, 42 or 40),
   * and let this node's returning probes in. A returning probe with TTL 43 or 41 gets a packet
   * priority from the range that marks the packets of spread addresses, so that one rule in the
   * prerouting hook matches both.
   */
  static final String INGRESS =
      """
      ether saddr != @nodes drop
      $ttl { 44, 42, 40 } fwd $ip to ether saddr map @peers$d device $device
      $ttl { 43, 41 } notrack meta priority set 48ff:fff0 accept
      $ttl { 39, 48, 52, 56, 60 } accept
      drop
      """;

  private ProbeRules() {}

  /**
   * Returns the rule for the forward hook, which records that the kernel has accepted and routed
   * one of this node's probes, and then drops the probe.
   */
  static String forwarded() {
    return "$ip saddr $prober ct state untracked " + recordStage(Stage.ACCEPTED) + " drop\n";
  }

  /**
   * Returns the script for the chains that record this node's returning probes and the pods'
   * replies to them, for one IP family. The chains drop every packet to the probes' source address,
   * so that no reply leaves the node.
   */
  static String chains(Template template, List<Device> devices) {
    String arrival =
        template.expand(
                String.join(
                    "\n",
                    "$ttl 41 " + recordStage(Stage.SEARCHED) + " drop",
                    recordStage(Stage.ARRIVED),
                    "fib saddr oif exists " + recordStage(Stage.HAS_ROUTE),
                    "fib saddr . iif oif exists " + recordStage(Stage.HAS_ROUTE_ON_LINK),
                    "meta priority set none\n"))
            + template.expand(
                "iifname $device dup to ether saddr map @peers$d device meta iif\n", devices);
    String reply =
        "meta priority set "
            + Stage.REPLIED_ELSEWHERE.code()
            + "\n"
            + template.expand(
                "oifname $device ct original $ip daddr @addresses$d meta priority set "
                    + Stage.REPLIED_ON_LINK.code()
                    + "\n",
                devices)
            + template.expand(
                """
                ct status dnat update @probes { ct original $ip daddr . meta l4proto . tcp sport . meta priority }
                meta priority set %s
                $ttl <= %d meta priority set %s
                meta l4proto tcp ct status dnat update @probes { ct original $ip daddr . meta l4proto . tcp dport . meta priority }
                drop"""
                    .formatted(
                        Stage.LOCAL_POD.code(), PodReach.MAX_REMOTE_TTL, Stage.REMOTE_POD.code()));
    return chain(template.expand("$ip $table probe"), arrival)
        + chain(template.expand("$ip $table reply"), reply)
        + template.expand(
            chain(
                "$ip $table postrouting",
                "postrouting priority 0",
                "$ip daddr $prober goto reply"));
  }

  /**
   * Returns the script for the chains that handle the probes among the nodes of a {@code Ring}. The
   * chains send other nodes' probes back, and record the MAC address of each node that has returned
   * this node's probe.
   */
  static String ringChains(Template template, List<Device> devices) {
    String arrival =
        template.expand(
            "iifname $device ether daddr $mac $ttl { 48, 52, 56, 60 } jump ring_probe$d\n",
            devices);
    return template.expand(chain("$ip $table ring_probe$d", RING_STEPS), devices)
        + template.expand(
            chain("$ip $table ring_probe", arrival + "$ttl > " + PathProbe.PATH_TTL + " drop"));
  }

  private static String recordStage(Stage stage) {
    return "meta priority set "
        + stage.code()
        + " update @probes { $ip daddr . meta l4proto . th dport . meta priority }";
  }
}
