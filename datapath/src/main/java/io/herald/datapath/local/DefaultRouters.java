package io.herald.datapath.local;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.noderules.GatewayStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that this node's default router is down, which also breaks the replies that should go
 * through a pool's gateway. The kernel routes such a reply to the default router, and must resolve
 * that router's MAC address before an nftables rule can redirect the reply to the gateway.
 *
 * <p>Each router is probed with ARP or NDP once per {@link Gateways#RETRY_INTERVAL}, and is
 * reported after {@link Gateways#ATTEMPTS} unanswered probes in a row. Not thread-safe.
 */
final class DefaultRouters {
  private record Router(IpAddress address, String link) {}

  /**
   * The latest ARP or NDP probe to a router, and the number of consecutive probes before it that
   * got no answer.
   */
  private record Probe(CompletableFuture<Boolean> answered, long sentAt, int earlierMisses) {
    int misses() {
      if (!answered.isDone()) {
        return earlierMisses;
      }
      return answered.join() ? 0 : earlierMisses + 1;
    }
  }

  private final Gateways.Network network;
  private final Map<Router, Probe> probes = new HashMap<>();

  DefaultRouters(Gateways.Network network) {
    this.network = network;
  }

  /**
   * Sends the ARP or NDP probes to the default routers that are due. Returns a status that
   * describes the problem if no default router answers on some interface other than {@code
   * gatewayLink}.
   */
  Optional<GatewayStatus> problem(
      IpAddress gateway, String gatewayLink, List<Link> links, long now) {
    Set<String> defaults = network.defaultLinks();
    for (Link link : links) {
      if (!defaults.contains(link.name()) || link.name().equals(gatewayLink)) {
        continue;
      }
      List<IpAddress> routers =
          network.defaultRouters(link.name()).stream()
              .filter(router -> router.family() == gateway.family())
              .toList();
      if (!routers.isEmpty() && routers.stream().allMatch(router -> isSilent(router, link, now))) {
        return Optional.of(
            new GatewayStatus(
                gateway.toString(),
                gatewayLink,
                true,
                "replies are lost unless the node knows the MAC address of its default router %s, which does not answer"
                    .formatted(routers.get(0)),
                "repair that router, or run on the node: ip neigh replace %s dev %s lladdr ROUTER_MAC nud permanent"
                    .formatted(routers.get(0), link.name())));
      }
    }
    return Optional.empty();
  }

  private boolean isSilent(IpAddress address, Link link, long now) {
    Router router = new Router(address, link.name());
    Probe last = probes.get(router);
    int misses = last == null ? 0 : last.misses();
    if (last == null || now - last.sentAt() >= Gateways.RETRY_INTERVAL.toNanos()) {
      probes.put(
          router,
          new Probe(
              network.answers(address, link).exceptionally(failure -> false).toCompletableFuture(),
              now,
              misses));
    }
    return misses >= Gateways.ATTEMPTS;
  }
}
