package io.herald.speaker.adapters;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.wire.Wire;
import io.herald.dynamicpools.PoolWire;
import io.herald.dynamicpools.dhcp.DhcpRequest;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.capture.PolledCaptures;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.IpFrames;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Implements {@link PoolWire} with this node's packet I/O, for pools that get their addresses from
 * DHCP or from router advertisements. Every frame that it sends has the node's own MAC address as
 * its Ethernet source.
 */
public record PoolWireAdapter(Wire wire, PolledCaptures captures) implements PoolWire {
  private static final int HOP_LIMIT = 64;

  @Override
  public List<Link> links() {
    return wire.links();
  }

  @Override
  public void listen(Link link, String filter) throws IOException {
    captures.open(link, filter);
  }

  @Override
  public void receive(String filter, BiConsumer<String, byte[]> onFrame) {
    captures.poll(filter, onFrame);
  }

  @Override
  public void stopListening(String filter) {
    captures.close(filter);
  }

  @Override
  public void send(Link link, DhcpRequest request) {
    Optional<DhcpLease.Grant> unicast =
        request.lease().grant().filter(grant -> request.type() == DhcpRequest.Type.RELEASE);
    var source =
        new Endpoint(
            link.mac(),
            unicast.flatMap(grant -> request.address()).orElse(IpAddress.first(IpFamily.IPV4)),
            DhcpRequest.CLIENT_PORT);
    var destination =
        new Endpoint(
            unicast.map(DhcpLease.Grant::nextHop).orElse(MacAddress.BROADCAST),
            unicast.map(DhcpLease.Grant::server).orElse(IpAddress.last(IpFamily.IPV4)),
            DhcpRequest.SERVER_PORT);
    wire.sendRaw(
        link.name(), mac -> IpFrames.datagram(source, destination, HOP_LIMIT, request.encode()));
  }

  @Override
  public void solicitRouters(Link link) {
    link.subnets().stream()
        .map(Cidr::address)
        .filter(IpAddress::isLinkLocal)
        .findFirst()
        .ifPresent(
            source -> wire.sendRaw(link.name(), mac -> IpFrames.routerSolicitation(mac, source)));
  }

  @Override
  public CompletionStage<Optional<MacAddress>> findHolder(Link link, IpAddress address) {
    return wire.addresses()
        .probe(address, LinkSelection.of(List.of(link.name())), ProbePlan.RECHECK)
        .thenApply(
            result ->
                result instanceof ProbeResult.Held held
                    ? Optional.of(held.mac())
                    : Optional.empty());
  }
}
