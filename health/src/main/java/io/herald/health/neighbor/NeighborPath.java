package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.util.List;
import java.util.Optional;

/**
 * One way to probe another host: from one of our interfaces to one of its own.
 *
 * <p>A probe is an ordinary request from our own address. One from {@code 0.0.0.0} or {@code ::}
 * would be an address conflict to a host that is still checking the address (RFC 5227, 2.1.1; RFC
 * 4862, 5.4.3). It is sent by unicast, because a switch may answer a broadcast from its cache (RFC
 * 9161).
 *
 * @param remote empty if the host's MAC address is unknown, so that probes go to all hosts
 * @param targets the addresses to ask for, of which the host may have lost some
 */
public record NeighborPath(
    Link local, Optional<Link> remote, IpAddress source, List<IpAddress> targets) {

  public NeighborPath {
    targets = List.copyOf(targets);
  }

  /** Whether it uses ARP, whose rate switches limit, and not NDP. */
  public boolean isArp() {
    return source.isIpv4();
  }

  /** Whether the interfaces have a subnet in common. Otherwise they may not be connected at all. */
  public boolean sharesSubnet() {
    return !targets.get(0).isLinkLocal();
  }

  /** The target of a probe; consecutive attempts try the targets in turn. */
  public IpAddress target(int attempt) {
    return targets.get(Math.floorMod(attempt, targets.size()));
  }

  /** Whether the reply comes from the probed host itself, as far as that is known. */
  public boolean isAnsweredBy(NeighborReply reply) {
    return reply.link().equals(local.name())
        && targets.contains(reply.address())
        && remote.map(link -> has(link, reply.holder()) && has(link, reply.sender())).orElse(true);
  }

  private static boolean has(Link link, MacAddress mac) {
    return link.macs().anyMatch(mac::equals);
  }
}
