package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.util.List;
import java.util.Optional;

/**
 * One way to probe another host by ARP or NDP: from an interface of this node to an interface of
 * that host.
 *
 * <p>A probe is an ordinary request from this node's own address. A request from {@code 0.0.0.0} or
 * {@code ::} would look like an address conflict to a host that is still checking the address (RFC
 * 5227, 2.1.1; RFC 4862, 5.4.3). The probe is sent by unicast, because a switch may answer a
 * broadcast from its cache (RFC 9161).
 *
 * @param remote the host's interface. It is empty if the host's MAC address is unknown, in which
 *     case the probes are broadcast or multicast
 * @param targets the host's IP addresses to ask for. The host may no longer have all of them
 */
public record NeighborPath(
    Link local, Optional<Link> remote, IpAddress source, List<IpAddress> targets) {

  public NeighborPath {
    targets = List.copyOf(targets);
  }

  /**
   * Returns whether probes on this path use ARP rather than NDP. This matters because switches
   * limit the rate of ARP.
   */
  public boolean isArp() {
    return source.isIpv4();
  }

  /**
   * Returns whether the local and the remote interface have a subnet in common. If not, the path
   * uses IPv6 link-local addresses, and the interfaces may not be connected at all.
   */
  public boolean sharesSubnet() {
    return !targets.get(0).isLinkLocal();
  }

  /**
   * Returns the IP address to ask for in this attempt. Consecutive attempts use the host's
   * addresses in turn.
   */
  public IpAddress target(int attempt) {
    return targets.get(Math.floorMod(attempt, targets.size()));
  }

  /**
   * Returns whether {@code reply} answers a probe on this path. If the probed host's MAC addresses
   * are known, the reply must come from one of them and name one of them, so that no other host can
   * answer in its place.
   */
  public boolean isAnsweredBy(NeighborReply reply) {
    return reply.link().equals(local.name())
        && targets.contains(reply.address())
        && remote.map(link -> has(link, reply.holder()) && has(link, reply.sender())).orElse(true);
  }

  private static boolean has(Link link, MacAddress mac) {
    return link.macs().anyMatch(mac::equals);
  }
}
