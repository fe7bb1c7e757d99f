package io.herald.allocator.spread;

import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceCondition;
import io.herald.allocator.allocation.Annotations;

/**
 * Why an address is announced in the ordinary way although its Service wants it spread.
 *
 * @param reason the reason of the condition {@code Spread}
 */
record Fallback(String reason, String message) {
  static final Fallback NOT_ANNOUNCED =
      new Fallback("NotAnnounced", "no node announces the Service");

  static final Fallback NO_SEGMENT =
      new Fallback(
          "NoSharedSegment",
          "spreading needs at least two nodes with an address in one subnet, and every node that announces the Service must be among them");

  static Fallback invalid(Service service) {
    return new Fallback(
        "InvalidAnnotation",
        "metadata.annotations.%s is \"%s\"; write \"true\" or \"false\""
            .formatted(Annotations.SPREAD, Request.value(service)));
  }

  static Fallback notEnabled(String node) {
    return new Fallback(
        "NotEnabled",
        "the speaker on "
            + node
            + " is of an earlier release or is not set up for spreading; apply the overlay \"spread\" or set the Helm value speaker.spread.enabled");
  }

  static Fallback shared(IpAddress address, Service other) {
    return new Fallback(
        "SharedAddress",
        other.key()
            + " shares "
            + address
            + " and does not have the annotation "
            + Annotations.SPREAD
            + ": \"true\"");
  }

  static Fallback unsupported(String node, String problem) {
    return new Fallback("NodeUnsupported", node + " cannot spread: " + problem);
  }

  static Fallback unverified(String node) {
    return new Fallback(
        "PathNotVerified",
        "path probes between "
            + node
            + " and the other nodes do not arrive; IP source guard or port security on the switch, an eBPF data plane or Open vSwitch would cause this");
  }

  ServiceCondition condition() {
    return new ServiceCondition(ServiceCondition.SPREAD, false, reason, message);
  }
}
