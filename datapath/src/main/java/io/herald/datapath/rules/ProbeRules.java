package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import io.herald.datapath.rules.ObservedProbe.Stage;
import io.herald.model.report.PodReach;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.util.List;

/**
 * The rules that return other nodes' path probes, and record how far this node's own get. The TTL
 * tells the steps apart: a node returns the even values, and receives the odd ones.
 *
 * <ol>
 *   <li>The speaker sends a probe with TTL 44 to a peer, whose rules return it with 43.
 *   <li>It passes this node's hooks like a client's packet, and is copied to the peer like a packet
 *       in a search, with 42. The original is routed, and dropped in the forward hook.
 *   <li>The peer returns the copy with 41.
 * </ol>
 *
 * <p>These probes bypass conntrack, so no Service, pod or policy affects them. A probe for a reply
 * starts with 40, and goes on to a pod.
 *
 * <p>The probe of a {@link Ring} makes the same two round trips, but is copied at every step, so it
 * needs no netdev hook. Its TTL falls from 60 in steps of four, which a node that merely routes it
 * cannot imitate.
 */
final class ProbeRules {
  static final int PATH_TTL = 44;
  static final int REPLY_TTL = 40;
  static final int RING_TTL = 60;

  /** A node without the rules is unlikely to have a Service for this port. */
  static final ServicePort RING_PORT = new ServicePort(Ports.TCP, 1);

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

  private static final String RING_STEPS =
      """
      $ttl 48 update @returned$d { ether saddr } drop
      $ttl 52 $ttl set 49
      $ttl 56 $ttl set 53
      $ttl 60 $ttl set 57
      update @ring_lease { meta pkttype } dup to ether saddr map @peers$d device meta iif
      """;

  /**
   * The priority is in the range of the routes, so that the prerouting hook needs only one rule.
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

  /** Ends a probe that the kernel has routed. It belongs into the forward hook. */
  static String forwarded() {
    return "$ip saddr $prober ct state untracked " + note(Stage.ACCEPTED) + " drop\n";
  }

  /** The chains of the IP table. Nothing that is sent to the probes' source leaves the node. */
  static String chains(Template template, List<Device> devices) {
    String arrival =
        template.expand(
                String.join(
                    "\n",
                    "$ttl 41 " + note(Stage.SEARCHED) + " drop",
                    note(Stage.ARRIVED),
                    "fib saddr oif exists " + note(Stage.HAS_ROUTE),
                    "fib saddr . iif oif exists " + note(Stage.HAS_ROUTE_ON_LINK),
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

  /** The chains that return the probes of rings, and record who has returned this node's own. */
  static String ringChains(Template template, List<Device> devices) {
    String arrival =
        template.expand(
            "iifname $device ether daddr $mac $ttl { 48, 52, 56, 60 } jump ring_probe$d\n",
            devices);
    return template.expand(chain("$ip $table ring_probe$d", RING_STEPS), devices)
        + template.expand(chain("$ip $table ring_probe", arrival + "$ttl > " + PATH_TTL + " drop"));
  }

  private static String note(Stage stage) {
    return "meta priority set "
        + stage.code()
        + " update @probes { $ip daddr . meta l4proto . th dport . meta priority }";
  }
}
