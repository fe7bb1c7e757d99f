package io.herald.datapath.connections.routing;

import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpFamily;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The properties of a {@link Target} that decide which nftables tables, sets and chains it needs. A
 * change of the layout requires new tables.
 *
 * @param devices the interfaces on which packets are passed between nodes
 * @param spreads whether any address is spread. If not, incoming packets pass only the prerouting
 *     hook
 * @param hasRings whether packets of layer 2 addresses are passed around a {@link Ring}, so that
 *     their connections survive a move
 */
public record RuleLayout(
    List<Device> devices,
    Set<IpFamily> families,
    Netfilter netfilter,
    boolean spreads,
    boolean hasRings) {
  /**
   * The properties of this kernel's netfilter that decide which nftables rules are generated.
   *
   * @param tcpLoose whether conntrack adopts TCP connections whose beginning it has not seen, which
   *     is the sysctl {@code nf_conntrack_tcp_loose}
   * @param canReject whether a rule can reject a packet in the prerouting hook, which needs Linux
   *     5.9
   */
  public record Netfilter(boolean tcpLoose, boolean canReject) {
    public static final Netfilter DEFAULT = new Netfilter(true, false);
  }

  public RuleLayout {
    devices = List.copyOf(devices);
    families = Collections.unmodifiableSortedSet(new TreeSet<>(families));
  }
}
