package io.herald.speaker.adapters;

import io.herald.announcer.wire.Wire;
import io.herald.datapath.local.Gateways;
import io.herald.health.neighbor.KernelNeighborTable;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Gives {@link Gateways} access to this node's default routes and to ARP and NDP probes. That class
 * routes replies to clients through a configured gateway, and first checks that the gateway
 * answers.
 */
public record GatewayNetwork(Wire wire) implements Gateways.Network {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Override
  public Set<String> defaultLinks() {
    return wire.defaultLinks().values().stream().map(Link::name).collect(Collectors.toSet());
  }

  @Override
  public CompletionStage<Boolean> answers(IpAddress gateway, Link link) {
    var path = new NodeIdentity(gateway, List.of(), Set.of()).pathTo(gateway, link);
    return wire.check(path.stream().toList(), TIMEOUT)
        .thenApply(LanHostProbes.Result.ANSWERED::equals);
  }

  @Override
  public List<IpAddress> defaultRouters(String link) {
    return KernelNeighborTable.defaultRouters(link);
  }
}
