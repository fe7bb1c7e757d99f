package io.herald.datapath.local;

import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.LeasedTable;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.host.HostState;
import io.herald.datapath.local.script.GatewayRules;
import io.herald.datapath.local.script.GatewayRules.EgressDevice;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.plan.AddressMap;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Maintains the nftables table that sends replies through the gateways of pools. {@link Gateways}
 * decides what the table contains. Not thread-safe.
 */
public final class GatewayTable {

  /**
   * How long the gateway rules keep working after the speaker has stopped. They must last as long
   * as other speakers may answer ARP and NDP on this node's behalf, because traffic keeps arriving
   * during that time.
   */
  private static final Duration LEASE = Duration.ofMinutes(10);

  private static final Logger log = LoggerFactory.getLogger(GatewayTable.class);

  private final LeasedTable table;
  private final Gateways gateways;
  private final VirtualMacIo wire;
  private boolean written;
  private List<GatewayStatus> statuses = List.of();

  public GatewayTable(Nft nft, VirtualMacIo wire, Gateways gateways) {
    this.gateways = gateways;
    this.wire = wire;
    table = new LeasedTable(nft, GatewayRules.TABLE, LEASE);
  }

  /**
   * Loads the nftables rules for those announced addresses whose pool has a gateway, and returns
   * the status of each gateway.
   */
  public List<GatewayStatus> sync(
      AddressMap<NodeRulesAddress> all, List<Link> links, Supplier<HostState> host, long now)
      throws InterruptedException {
    List<NodeRulesAddress> entries =
        all.addressesWhere(entry -> entry.gateway().isPresent()).stream().map(all::get).toList();
    Map<String, EgressDevice> ports = new TreeMap<>();
    if (!entries.isEmpty()) {
      host.get()
          .devices(links)
          .forEach(
              (name, device) ->
                  Kernel.mtu(name)
                      .ifPresent(
                          mtu ->
                              ports.put(
                                  name, new EgressDevice(device, mtu, Kernel.isTunnel(name)))));
    }
    Set<IpAddress> announced =
        wire.announcing(entries.stream().map(NodeRulesAddress::address).collect(Collectors.toSet()))
            .keySet();
    Gateways.Outcome outcome = gateways.update(entries, links, ports, announced, now);
    List<GatewayStatus> before = statuses;
    statuses = outcome.statuses();
    // Delay the first write until every gateway has answered or has been found silent. Until then,
    // the rules of the previous speaker stay in effect.
    if (written || !outcome.pending()) {
      written = true;
      try {
        table.sync(outcome.script(), now);
      } catch (IOException e) {
        statuses =
            statuses.stream().map(status -> status.active() ? failed(status, e) : status).toList();
      }
    }
    statuses.stream().filter(status -> !before.contains(status)).forEach(GatewayTable::logChange);
    return statuses;
  }

  private static GatewayStatus failed(GatewayStatus status, IOException failure) {
    return new GatewayStatus(
        status.gateway(),
        status.link(),
        false,
        "its nftables rules cannot be loaded (" + failure.getMessage() + ")",
        "give the speaker the capability NET_ADMIN, and use Linux 5.16 or later with CONFIG_NETFILTER_EGRESS and the module nft_fwd_netdev");
  }

  private static void logChange(GatewayStatus status) {
    log.atLevel(status.problem().isEmpty() ? Level.INFO : Level.WARN)
        .addKeyValue("gateway", status.gateway())
        .addKeyValue("link", status.link())
        .addKeyValue("active", status.active())
        .addKeyValue("problem", status.problem())
        .addKeyValue("fix", status.fix())
        .log("the status of a gateway has changed");
  }

  public void remove() throws IOException, InterruptedException {
    table.sync("", 0);
  }
}
