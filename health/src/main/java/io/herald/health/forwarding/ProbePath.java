package io.herald.health.forwarding;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.SpeakerReport;
import java.util.Optional;

/**
 * The layer 2 path on which forwarding probes travel from this node to one interface of another
 * node, for one IP family.
 *
 * @param link the other node's interface, which has the MAC address {@code via}
 * @param ownLink this node's interface on the same subnet, which has the address {@code source}
 */
record ProbePath(String node, String link, MacAddress via, String ownLink, IpAddress source) {

  IpFamily family() {
    return source.family();
  }

  /**
   * Returns a path from the speaker {@code from} to the interface {@code link} of {@code node}, if
   * they share a subnet of this IP family. An address that both nodes have, as on a private bridge
   * that exists on every node, is not used as the source.
   */
  static Optional<ProbePath> between(SpeakerReport from, String node, Link link, IpFamily family) {
    for (Link own : from.links()) {
      for (Cidr subnet : own.subnets()) {
        IpAddress source = subnet.address();
        if (own.carrier()
            && source.family() == family
            && !source.isLinkLocal()
            && link.subnets().stream().anyMatch(theirs -> isNeighbor(subnet, theirs))
            && link.subnets().stream().noneMatch(theirs -> theirs.address().equals(source))) {
          return Optional.of(new ProbePath(node, link.name(), link.mac(), own.name(), source));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isNeighbor(Cidr one, Cidr other) {
    return one.contains(other.address()) && other.contains(one.address());
  }
}
