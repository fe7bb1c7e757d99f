package io.herald.model.sessions;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.DataPlane;
import io.herald.model.report.DataPlane.Feature;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts which sessions end when an address moves to another node. It is the only judge of that,
 * for planned moves, takeovers and moves off a suspected node alike. Herald's commands print its
 * results.
 */
public final class MoveEffects {

  private static final String CUTS = "moving cuts the open connections: ";

  /**
   * A disturbance that clients notice when an address moves to another node.
   *
   * @param text a clause without a period, which describes the effect to operators
   */
  public record Effect(SessionKind kind, String text) {}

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
      Map<String, Side> sides = new HashMap<>();
      Stream.concat(formerOwners.stream(), Stream.of(owner, to))
          .forEach(side -> sides.put(side.node(), side));
      Side from =
          firstUnreached(
                  owner.node(),
                  to.node(),
                  formerOwners.stream().map(Side::node),
                  node -> sides.get(node).rings(),
                  family,
                  links)
              .map(sides::get)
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
    Set<SessionKind> kinds = kinds(services);
    // Single requests are no sessions. A client that always uses the same port can still be left
    // without answers by a data plane that does not continue its flow.
    if (route.lacking(Feature.UDP_CONTINUATION).isPresent() && hasUdpPort(services)) {
      kinds.add(SessionKind.UDP);
    }
    return kinds.stream()
        .filter(kind -> ends(kind, route.obstacle().isEmpty(), route.spread()))
        .map(kind -> new Effect(kind, text(kind, route)))
        .toList();
  }

  /**
   * Returns whether a move ends the sessions of one kind.
   *
   * @param passes whether the new owner can pass packets to every node that may have connections
   */
  private static boolean ends(SessionKind kind, boolean passes, boolean spread) {
    return switch (kind) {
      case TCP -> !passes;
      case UDP, AFFINITY -> !spread;
      case SCTP, UNKNOWN -> true;
    };
  }

  private static String text(SessionKind kind, Route route) {
    return switch (kind) {
      case TCP -> CUTS + route.obstacle().orElseThrow();
      case UDP -> udp(route);
      case SCTP -> "SCTP associations break";
      case AFFINITY -> "clients with session affinity may get another pod";
      case UNKNOWN -> "Herald does not know all ports, so flows other than TCP may be disturbed";
    };
  }

  /**
   * Returns the kinds of sessions that depend on the node that announces these Services' address,
   * for the plan. Spreading covers every TCP and UDP port, also those that Herald does not know.
   */
  public static Set<SessionKind> dependingOnOwner(Collection<Service> services, boolean spread) {
    Set<SessionKind> kinds = kinds(services);
    kinds.removeIf(kind -> spread && kind != SessionKind.SCTP);
    return kinds;
  }

  /**
   * Returns what happens if {@code standby} takes an address from the node that announces it.
   *
   * @param holder the node that announces the address, which is not the plan's owner after a
   *     takeover that no plan has followed yet
   * @param reports the speakers' reports by node name. During an outage of the holder, those from
   *     before it count instead
   */
  public static TakeoverHarm ofTakeover(
      Assignment planned,
      String holder,
      Candidate standby,
      Map<String, SpeakerReport> reports,
      NodeView nodes) {
    Map<String, SpeakerReport> before = nodes.reportsBeforeOutage(holder).orElse(reports);
    Set<SessionKind> kinds = planned.sessions().kinds();
    boolean passes =
        kinds.contains(SessionKind.TCP)
            && firstUnreached(
                    holder,
                    standby.node(),
                    planned.formerOwnersAfterMoveTo(Optional.of(holder)).stream()
                        .filter(nodes::mayRun),
                    node -> rings(node, before),
                    planned.address().family(),
                    standby.links())
                .isEmpty();
    return kinds.stream()
        .filter(kind -> ends(kind, passes, false))
        .map(MoveEffects::harm)
        .max(Comparator.naturalOrder())
        .orElse(
            planned.sessions().podsOnlyOnOwner() && planned.isOwnedBy(holder)
                ? TakeoverHarm.NO_OTHER_POD
                : kinds.isEmpty() ? TakeoverHarm.NO_CONNECTIONS : TakeoverHarm.CONNECTIONS_SURVIVE);
  }

  /**
   * Returns what happens if the standby that is next in line takes an address from {@code holder}.
   * If none can take it now, the first that runs counts, because it may be able to in a moment. The
   * result is empty if none runs.
   */
  public static Optional<TakeoverHarm> ofNextTakeover(
      Assignment planned, String holder, Map<String, SpeakerReport> reports, NodeView nodes) {
    return planned.candidates().stream()
        .filter(standby -> !standby.node().equals(holder) && nodes.mayRun(standby.node()))
        .min(
            Comparator.comparing(
                standby -> !canTakeOver(standby, planned.address(), reports, nodes)))
        .map(standby -> ofTakeover(planned, holder, standby, reports, nodes));
  }

  /**
   * Returns whether a session would end if a node lost its addresses. Besides those that it owns,
   * it has probably taken over those whose owner and earlier standbys cannot announce. If all
   * standbys seem to be down, any of them may be back first, so every session counts.
   */
  public static boolean endsSessionsOn(
      String node, Plan plan, Map<String, SpeakerReport> reports, NodeView nodes) {
    return plan.assignments().values().stream()
        .filter(planned -> isFirstInLine(node, planned, reports, nodes))
        .anyMatch(
            planned ->
                ofNextTakeover(planned, node, reports, nodes)
                    .map(TakeoverHarm::endsSessions)
                    .orElse(
                        planned.candidates().size() > 1 && !planned.sessions().kinds().isEmpty()));
  }

  private static boolean isFirstInLine(
      String node, Assignment planned, Map<String, SpeakerReport> reports, NodeView nodes) {
    return planned.hasCandidate(node)
        && planned.candidates().stream()
            .takeWhile(earlier -> !earlier.node().equals(node))
            .noneMatch(earlier -> canTakeOver(earlier, planned.address(), reports, nodes));
  }

  /** Returns whether a node is not known to lack its speaker, its health or its carrier. */
  private static boolean canTakeOver(
      Candidate standby, IpAddress address, Map<String, SpeakerReport> reports, NodeView nodes) {
    NodeStatus status = nodes.status(standby.node());
    SpeakerReport report = reports.get(standby.node());
    return (status == NodeStatus.UP || status == NodeStatus.UNKNOWN)
        && !nodes.fails(standby.node(), address)
        && (report == null || standby.links().hasCarrier(report.links(), address));
  }

  private static TakeoverHarm harm(SessionKind kind) {
    return switch (kind) {
      case TCP -> TakeoverHarm.CUTS_TCP;
      case UDP -> TakeoverHarm.CUTS_UDP;
      case SCTP -> TakeoverHarm.CUTS_SCTP;
      case AFFINITY -> TakeoverHarm.CUTS_AFFINITY;
      case UNKNOWN -> TakeoverHarm.UNKNOWN_PORTS;
    };
  }

  private static List<RingReport> rings(String node, Map<String, SpeakerReport> reports) {
    SpeakerReport report = reports.get(node);
    return report == null ? List.of() : report.rings();
  }

  /**
   * Returns the first node that may have connections, and to which the node {@code to} cannot pass
   * packets. A former owner may have some only if it has the node rules.
   */
  private static Optional<String> firstUnreached(
      String owner,
      String to,
      Stream<String> formerOwners,
      Function<String, List<RingReport>> rings,
      IpFamily family,
      LinkSelection links) {
    return Stream.concat(
            Stream.of(owner),
            formerOwners.filter(node -> !node.equals(to) && !rings.apply(node).isEmpty()))
        .filter(node -> !RingReport.allReach(rings.apply(to), links, family, node))
        .findFirst();
  }

  /** Joins the effects' texts into one clause. */
  public static String describe(List<Effect> effects) {
    return effects.stream().map(Effect::text).collect(Collectors.joining("; "));
  }

  private static String udp(Route route) {
    return "UDP flows may reach another pod, or change their source address"
        + route
            .lacking(Feature.UDP_CONTINUATION)
            .map(plane -> ", and may stop with " + plane.title())
            .orElse("");
  }

  private static boolean hasUdpPort(Collection<Service> services) {
    return services.stream()
        .flatMap(service -> service.exposure().ports().values().stream())
        .anyMatch(port -> port.protocol().equals("UDP"));
  }

  /** Returns whether these Services have a TCP port, or ports that Herald does not know. */
  public static boolean mayUseTcp(Collection<Service> services) {
    return kinds(services).contains(SessionKind.TCP);
  }

  private static Set<SessionKind> kinds(Collection<Service> services) {
    Set<SessionKind> kinds = EnumSet.noneOf(SessionKind.class);
    for (Service service : services) {
      boolean udpSessions = Annotations.hasUdpSessions(service);
      for (ServicePort port : service.exposure().ports().values()) {
        SessionKind.of(port, udpSessions).ifPresent(kinds::add);
      }
      if (service.clientAffinity()) {
        kinds.add(SessionKind.AFFINITY);
      }
    }
    if (hasUnknownPorts(services)) {
      Collections.addAll(kinds, SessionKind.TCP, SessionKind.UNKNOWN);
    }
    return kinds;
  }

  private static boolean hasUnknownPorts(Collection<Service> services) {
    // Herald does not read the ports of a Service of which it only announces the externalIPs.
    return services.isEmpty()
        || services.stream()
            .map(service -> service.exposure().ports().size())
            .anyMatch(ports -> ports == 0 || ports >= Exposure.MAX_PORTS);
  }
}
