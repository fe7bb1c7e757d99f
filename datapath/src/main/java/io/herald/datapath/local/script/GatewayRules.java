package io.herald.datapath.local.script;

import static io.herald.datapath.kernel.script.Template.chain;
import static io.herald.datapath.kernel.script.Template.elements;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates the nftables rules that send the replies from announced addresses to their pool's
 * gateway, instead of along the node's routes.
 *
 * <p>Policy routing cannot do this, because the kernel routes a reply while its source is still the
 * pod's address. A stateless rule in the egress hook of every other interface therefore catches the
 * reply just before it leaves, and forwards it to the gateway. That needs no mark, routing table or
 * sysctl. The gateway is configured rather than learned from requests, because a request for a
 * spread address can arrive from another node.
 *
 * <p>The rules do not know on which interface a request arrived, so a host that sends its requests
 * straight to another interface gets the replies through the gateway too.
 */
public final class GatewayRules {

  public static final String TABLE = "netdev herald-gateway";

  /**
   * A network interface through which replies can leave, with its MTU and whether it is a tunnel.
   */
  public record EgressDevice(Device device, int mtu, boolean tunnel) {}

  /**
   * A gateway, the interface through which it is reached, and the Service addresses whose replies
   * are sent to it.
   */
  public record Redirection(IpAddress gateway, EgressDevice egress, List<IpAddress> addresses) {}

  /**
   * The egress rule that forwards a reply from a Service address to the gateway. It also matches
   * the interface's own source MAC address and an untagged EtherType ({@code @ll,48,64}). A frame
   * of a VLAN or macvlan interface passes the egress hook of its parent too, and would loop if the
   * rule matched it there.
   */
  private static final String FORWARD =
      "$ip saddr @%s meta pkttype @lease @ll,48,64 0x%s%s fwd $ip to %s device $device\n";

  /**
   * The declaration of the set of Service addresses that use one gateway. It states a size, because
   * the kernel then chooses its fastest kind of hash table.
   */
  private static final String SET = "add set $table %s { type $type; size %d; }\n";

  /**
   * The ingress rule that lowers the MSS in a client's SYN, so that TCP replies fit the MTU of the
   * gateway's interface. The kernel never raises an MSS that is already smaller.
   */
  private static final String CLAMP = "$ip daddr @%s tcp flags syn tcp option maxseg size set %d\n";

  /**
   * The ingress hook priority of the rule that lowers the MSS. It must run before the rules at
   * priority 0, which may forward the SYN of a spread address to another node.
   */
  private static final int CLAMP_PRIORITY = -5;

  private GatewayRules() {}

  /**
   * Returns the sets and chains of the nftables table that redirects replies to gateways. The
   * result is an empty string if no reply could leave through an interface other than its
   * gateway's.
   *
   * @param ports the interfaces whose outgoing replies are redirected
   */
  public static String script(List<Redirection> redirections, Collection<EgressDevice> ports) {
    StringBuilder sets = new StringBuilder();
    Map<EgressDevice, String> egress = new LinkedHashMap<>();
    Map<Device, String> ingress = new LinkedHashMap<>();
    for (int i = 0; i < redirections.size(); i++) {
      Redirection redirection = redirections.get(i);
      Device device = redirection.egress().device();
      boolean ipv4 = redirection.gateway().isIpv4();
      Template template = Template.of(TABLE, redirection.gateway().family()).withDevice(device);
      // Put the interface index into the set's name, so that the script changes and is loaded again
      // if the interface is recreated. nft resolves an interface's name only when it loads a rule.
      String set = "via" + i + "_" + device.index();
      sets.append(
          template.expand(
              SET.formatted(set, redirection.addresses().size())
                  + elements("$table " + set, redirection.addresses().stream())));
      for (EgressDevice other : ports) {
        if (!other.equals(redirection.egress())) {
          String rule =
              FORWARD.formatted(
                  set,
                  other.device().mac().toString().replace(":", ""),
                  ipv4 ? "0800" : "86dd",
                  redirection.gateway());
          egress.merge(other, template.expand(rule), String::concat);
        }
      }
      if (ports.stream().anyMatch(other -> other.mtu() > redirection.egress().mtu())) {
        int headers = ipv4 ? 40 : 60;
        ingress.merge(
            device,
            template.expand(CLAMP.formatted(set, redirection.egress().mtu() - headers)),
            String::concat);
      }
    }
    StringBuilder chains = new StringBuilder();
    egress.forEach(
        (port, rules) ->
            chains.append(
                chain(
                    TABLE + " egress_" + port.device().index(),
                    "egress device \"%s\" priority 0".formatted(port.device().name()),
                    rules)));
    ingress.forEach(
        (device, rules) ->
            chains.append(Template.ingressChains(device, TABLE, CLAMP_PRIORITY, rules)));
    return egress.isEmpty() ? "" : sets.append(chains).toString();
  }
}
