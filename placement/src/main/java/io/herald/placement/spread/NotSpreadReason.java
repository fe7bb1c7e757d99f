package io.herald.placement.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServicePort;
import java.util.Set;

/**
 * The reason why an address is not spread although its Service requests that, or why one node gets
 * no share of the connections.
 *
 * @param reason the value for the field {@code reason} of the Service's condition {@code Spread}
 */
record NotSpreadReason(String reason, String message) {
  static final NotSpreadReason NOT_ANNOUNCED =
      new NotSpreadReason("NotAnnounced", "no node announces the Service");

  static final NotSpreadReason NO_PORTS =
      new NotSpreadReason(
          "UnsupportedPorts",
          "spreading needs a TCP or UDP port, and at most " + ServicePort.MAX_PORTS + " ports");

  static NotSpreadReason invalid(Service service) {
    return new NotSpreadReason(
        "InvalidAnnotation",
        "metadata.annotations.%s is \"%s\"; write \"true\" or \"false\""
            .formatted(ServiceAnnotation.SPREAD.key(), SpreadRequest.value(service)));
  }

  static NotSpreadReason notEnabled(String node) {
    return new NotSpreadReason(
        "NotEnabled",
        "the speaker on "
            + node
            + " is not set up for spreading; docs/spreading.md says how to turn it on");
  }

  static NotSpreadReason shared(IpAddress address, Service other) {
    return new NotSpreadReason(
        "SharedAddress",
        other.key()
            + " shares "
            + address
            + " and does not have the annotation "
            + ServiceAnnotation.SPREAD.key()
            + ": \"true\"");
  }

  static NotSpreadReason unsupported(String node, String problem) {
    return new NotSpreadReason("NodeUnsupported", node + " cannot spread: " + problem);
  }

  static NotSpreadReason poolNotAllowed(IpAddress address) {
    return new NotSpreadReason(
        "PoolNotAllowed",
        address
            + " is in none of the pools that the speakers' setting herald.spread.pools names; use an address from one of them, or have an administrator add this pool");
  }

  static NotSpreadReason held(IpAddress address, String node) {
    return new NotSpreadReason(
        "AddressOnNode",
        "%s has %s on one of its interfaces, which a Service proxy that uses IPVS can cause; use an address that no node has"
            .formatted(node, address));
  }

  static NotSpreadReason noSegment(Set<String> announcers) {
    return new NotSpreadReason(
        "NoSharedSegment",
        "spreading needs at least two nodes with an address in one subnet, and every announcing node (%s) must have one on the interface that announces"
            .formatted(String.join(", ", announcers)));
  }

  static NotSpreadReason severalLinks(String node, String link, String other) {
    return new NotSpreadReason(
        "NoSharedSegment",
        "%s announces on %s as well as on %s, and clients may arrive on either; name one interface with a node address in the L2Advertisement's interfaces"
            .formatted(node, other, link));
  }

  static NotSpreadReason verifying(String node) {
    return new NotSpreadReason(
        "Verifying", "Herald is still checking the path between " + node + " and the other nodes");
  }

  static NotSpreadReason lost(String node, String link, ServicePort port) {
    return unverified(
        "path probes for %s do not reach the node rules on %s of %s; IP source guard or port security on the switch, an eBPF data plane or Open vSwitch would cause this"
            .formatted(port, link, node));
  }

  static NotSpreadReason searchBlocked(String node, ServicePort port) {
    return unverified(
        "the outgoing firewall of %s drops packets for %s; allow output to the pool's addresses from any source"
            .formatted(node, port));
  }

  static NotSpreadReason noRoute(String node, String announcer) {
    return unverified(
        "%s has no default route to answer clients, unlike %s".formatted(node, announcer));
  }

  static NotSpreadReason notAccepted(String node, String link, String announcer) {
    return unverified(
        "%s drops packets from clients behind a router on %s, unlike %s; check rp_filter"
            .formatted(node, link, announcer));
  }

  static NotSpreadReason otherLink(String node, String link, String announcer) {
    return unverified(
        "%s does not route replies through %s, unlike %s; compare their routes and routing rules"
            .formatted(node, link, announcer));
  }

  static NotSpreadReason podsUnreachable(String node, String reference) {
    return unverified(
        "probes through %s do not reach pods that answer through %s; check the pod network of %s and the NetworkPolicies"
            .formatted(node, reference, node));
  }

  private static NotSpreadReason unverified(String message) {
    return new NotSpreadReason("PathNotVerified", message);
  }

  ServiceCondition condition() {
    return new ServiceCondition(ServiceCondition.SPREAD, false, reason, message);
  }
}
