package io.herald.model.report;

import io.herald.model.report.DataPlane.Feature;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what the clients of an address notice when it moves to another node. Herald makes an
 * optional move only if they notice nothing. Herald's commands print the effects before they move
 * an address.
 */
public final class MoveEffects {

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
   * The properties of an address's old and new owner that decide whether clients notice the move.
   *
   * @param obstacle why the new owner cannot pass packets to the old one; empty if it has verified
   *     that it can
   * @param spread whether the address is spread, so that its flows stay on their nodes whoever
   *     announces it
   */
  public record Route(DataPlane from, DataPlane to, Optional<String> obstacle, boolean spread) {

    /**
     * Returns the best case for moving an address, in which both nodes use kube-proxy and can pass
     * packets to each other.
     */
    public static Route ideal(boolean spread) {
      return new Route(DataPlane.KUBE_PROXY, DataPlane.KUBE_PROXY, Optional.empty(), spread);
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
    boolean unknown =
        services.isEmpty() || services.stream().anyMatch(MoveEffects::hasUnknownPorts);
    if (unknown || uses(services, "TCP")) {
      tcp(route).ifPresent(text -> effects.add(new Effect(Kind.TCP, text)));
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
    if (unknown) {
      effects.add(
          new Effect(
              Kind.UNKNOWN,
              "Herald does not know all ports, so flows other than TCP may be disturbed"));
    }
    return effects;
  }

  private static Optional<String> tcp(Route route) {
    return route
        .obstacle()
        .filter(why -> !route.spread())
        .map(why -> "moving cuts the open connections: " + why)
        .or(
            () ->
                route
                    .lacking(Feature.TCP_SURVIVAL)
                    .map(
                        plane ->
                            "moving may cut the open connections, because the data plane is %s (docs/limits.md#data-planes)"
                                .formatted(plane.title())));
  }

  private static String udp(Route route) {
    return "UDP flows may reach another pod, or change their source address"
        + route
            .lacking(Feature.UDP_CONTINUATION)
            .map(plane -> ", and may stop with " + plane.title())
            .orElse("");
  }

  private static boolean uses(Collection<Service> services, String protocol) {
    return services.stream()
        .flatMap(service -> service.exposure().ports().values().stream())
        .anyMatch(port -> port.protocol().equals(protocol));
  }

  private static boolean hasUnknownPorts(Service service) {
    return service.omissions().overBudget()
        || service.exposure().ports().size() >= Exposure.MAX_PORTS;
  }
}
