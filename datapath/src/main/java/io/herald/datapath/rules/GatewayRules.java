package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;
import static io.herald.datapath.rules.Template.elements;

import io.herald.model.net.IpAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rules that send replies from announced addresses to a gateway. The kernel routes a reply
 * while its source is still the pod's, so no routing rule can select it by the Service's address.
 * These rules take it from the interface by which it is about to leave.
 */
public final class GatewayRules {

  public static final String TABLE = "netdev herald-gateway";

  /** An interface, the size of the largest packet that it carries, and whether it is a tunnel. */
  public record Port(Device device, int mtu, boolean tunnel) {}

  /** The addresses whose replies leave through one gateway. */
  public record Way(IpAddress gateway, Port port, List<IpAddress> addresses) {}

  /**
   * A frame of a VLAN or macvlan interface passes the hook of its parent too, with a tag or another
   * source address. It must not match there, or it would loop.
   */
  private static final String FORWARD =
      "$ip saddr @%s meta pkttype @lease @ll,48,64 0x%s%s fwd $ip to %s device $device\n";

  /** With a size, the kernel chooses its fastest kind of hash table. */
  private static final String SET = "add set $table %s { type $type; size %d; }\n";

  /** A client's MSS limits the size of the replies. The kernel only ever lowers it. */
  private static final String CLAMP = "$ip daddr @%s tcp flags syn tcp option maxseg size set %d\n";

  /** This is before the rules that pass a packet to another node. */
  private static final int CLAMP_PRIORITY = -5;

  private GatewayRules() {}

  /** Returns the table's content, which is empty if no reply could leave by another interface. */
  public static String script(List<Way> ways, Collection<Port> ports) {
    StringBuilder sets = new StringBuilder();
    Map<Port, String> egress = new LinkedHashMap<>();
    Map<Device, String> ingress = new LinkedHashMap<>();
    for (int i = 0; i < ways.size(); i++) {
      Way way = ways.get(i);
      Device device = way.port().device();
      boolean ipv4 = way.gateway().isIpv4();
      Template template = Template.of(TABLE, way.gateway().family()).on(device);
      // nft resolves an interface's name when it loads a rule, so a new index has to change the
      // text.
      String set = "via" + i + "_" + device.index();
      sets.append(
          template.expand(
              SET.formatted(set, way.addresses().size())
                  + elements("$table " + set, way.addresses().stream())));
      for (Port other : ports) {
        if (!other.equals(way.port())) {
          String rule =
              FORWARD.formatted(
                  set,
                  other.device().mac().toString().replace(":", ""),
                  ipv4 ? "0800" : "86dd",
                  way.gateway());
          egress.merge(other, template.expand(rule), String::concat);
        }
      }
      if (ports.stream().anyMatch(other -> other.mtu() > way.port().mtu())) {
        int headers = ipv4 ? 40 : 60;
        ingress.merge(
            device,
            template.expand(CLAMP.formatted(set, way.port().mtu() - headers)),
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
    ingress.forEach((device, rules) -> chains.append(device.chains(TABLE, CLAMP_PRIORITY, rules)));
    return egress.isEmpty() ? "" : sets.append(chains).toString();
  }
}
