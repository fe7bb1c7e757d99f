package io.herald.placement.owners;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.DataPlane;
import io.herald.model.report.DataPlane.Feature;
import io.herald.model.report.RingReport;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts what the clients of an address notice when it moves to another node. {@link MoveGate}
 * weighs every planned move with it, and Herald's commands print its result before they move an
 * address.
 */
public final class MoveEffects {

  private static final String CUTS = "moving cuts the open connections: ";

  /** The kinds of clients that are disturbed when an address moves to another node. */
  public enum Kind {
    TCP,
    UDP,
    SCTP,
    AFFINITY,
    /**
     * The clients of a Service whose ports Herald does not all know, so that it cannot predict how
     * a move affects them.
     */
    UNKNOWN
  }

  /**
   * A disturbance that clients notice when an address moves to another node.
   *
   * @param text a clause without a period, which describes the effect to operators
   */
  public record Effect(Kind kind, String text) {}

  /**
   * The old or the new owner of an address.
   *
   * @param rings the nodes to which this node has verified that it can pass packets
   * @param problem why the node rules do not work on the node, if that is known
   */
  public record Side(
      String node, DataPlane dataPlane, List<RingReport> rings, Optional<String> problem) {

    /** Returns the problem of a node whose speaker does not load the node rules. */
    public static String rulesOff(String node) {
      return "the node rules are off on " + node;
    }

    /** Returns the problem of a node whose speaker cannot run the node rules for this reason. */
    public static String rulesFail(String node, String reason) {
      return "the node rules do not work on %s: %s".formatted(node, reason);
    }
  }

  /**
   * The properties of an address's old and new owner that decide whether clients notice the move.
   *
   * @param obstacle why the new owner cannot pass packets to the old one; empty if it has verified
   *     that it can
   * @param spread whether the address is spread, so that its flows stay on their nodes whoever
   *     announces it
   */
  public record Route(DataPlane from, DataPlane to, Optional<String> obstacle, boolean spread) {

    /**
     * Returns the route between two nodes.
     *
     * @param formerOwners the nodes that owned the address before. Those with the node rules may
     *     still have connections, so the new owner must reach them too
     * @param links the interfaces on which the new owner would announce the address
     * @param spread whether the address is spread; that counts only if the new owner can pass
     *     packets to the old one
     */
    public static Route between(
        Side owner,
        Side to,
        List<Side> formerOwners,
        IpFamily family,
        LinkSelection links,
        boolean spread) {
      Side from =
          Stream.concat(
                  Stream.of(owner),
                  formerOwners.stream()
                      .filter(side -> !side.node().equals(to.node()) && !side.rings().isEmpty()))
              .filter(side -> !RingReport.allReach(to.rings(), links, family, side.node()))
              .findFirst()
              .orElse(null);
      if (from == null) {
        return new Route(owner.dataPlane(), to.dataPlane(), Optional.empty(), spread);
      }
      String obstacle =
          to.problem()
              .or(from::problem)
              .orElse(
                  "%s has not verified that it can forward packets to %s (docs/failover.md)"
                      .formatted(to.node(), from.node()));
      return new Route(from.dataPlane(), to.dataPlane(), Optional.of(obstacle), false);
    }

    private Optional<DataPlane> lacking(Feature feature) {
      return Stream.of(to, from).filter(plane -> !plane.guarantees(feature)).findFirst();
    }
  }

  private MoveEffects() {}

  /**
   * Returns the disturbances that clients notice when an address moves to another node, such as
   * broken TCP connections. The result is empty if they notice nothing.
   *
   * @param services all Services that share the address
   * @param route the data planes of the old and the new owner, and whether the new owner can pass
   *     packets to the old one
   */
  public static List<Effect> of(Collection<Service> services, Route route) {
    List<Effect> effects = new ArrayList<>();
    if (mayUseTcp(services)) {
      route.obstacle().ifPresent(why -> effects.add(new Effect(Kind.TCP, CUTS + why)));
    }
    if (uses(services, "UDP") && !route.spread()) {
      effects.add(new Effect(Kind.UDP, udp(route)));
    }
    if (uses(services, "SCTP")) {
      effects.add(new Effect(Kind.SCTP, "SCTP associations break"));
    }
    if (services.stream().anyMatch(Service::clientAffinity) && !route.spread()) {
      effects.add(new Effect(Kind.AFFINITY, "clients with session affinity may get another pod"));
    }
    if (hasUnknownPorts(services)) {
      effects.add(
          new Effect(
              Kind.UNKNOWN,
              "Herald does not know all ports, so flows other than TCP may be disturbed"));
    }
    return effects;
  }

  /** Joins the effects' texts into one clause. */
  static String describe(List<Effect> effects) {
    return effects.stream().map(Effect::text).collect(Collectors.joining("; "));
  }

  private static String udp(Route route) {
    return "UDP flows may reach another pod, or change their source address"
        + route
            .lacking(Feature.UDP_CONTINUATION)
            .map(plane -> ", and may stop with " + plane.title())
            .orElse("");
  }

  static boolean uses(Collection<Service> services, String protocol) {
    return services.stream()
        .flatMap(service -> service.exposure().ports().values().stream())
        .anyMatch(port -> port.protocol().equals(protocol));
  }

  /** Returns whether these Services have a TCP port, or ports that Herald does not know. */
  public static boolean mayUseTcp(Collection<Service> services) {
    return hasUnknownPorts(services) || uses(services, "TCP");
  }

  private static boolean hasUnknownPorts(Collection<Service> services) {
    // Herald does not read the ports of a Service of which it only announces the externalIPs.
    return services.isEmpty()
        || services.stream()
            .map(service -> service.exposure().ports().size())
            .anyMatch(ports -> ports == 0 || ports >= Exposure.MAX_PORTS);
  }
}
