package io.herald.commands.report;

import io.herald.allocator.explain.PlacementAnswer;
import io.herald.allocator.explain.ServiceAnswer;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.snapshot.Service;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Describes the route by which replies from announced addresses leave the nodes. A stateful
 * firewall may drop replies that take another path than the requests did.
 */
public final class ReturnPaths {

  private ReturnPaths() {}

  /**
   * Returns a sentence for each of a Service's addresses whose replies are meant to use the pool's
   * gateway, or leave on another interface than the one on which the requests arrive.
   */
  public static List<String> explain(Service service, ServiceAnswer decision, Speakers speakers) {
    Map<IpAddress, SpeakerView> announcers = announcers(speakers);
    List<String> lines = new ArrayList<>();
    for (IpAddress address : service.ingress()) {
      Optional<IpAddress> gateway =
          decision.address(address).flatMap(entry -> IpAddress.tryParse(entry.gateway()));
      Optional.ofNullable(announcers.get(address))
          .flatMap(
              view ->
                  gateway.isPresent()
                      ? Optional.of(throughGateway(view, gateway.get()))
                      : byDefaultRoute(view, address))
          .ifPresent(way -> lines.add("Replies from %s %s.".formatted(address, way)));
    }
    return lines;
  }

  /**
   * Returns a note for each pool without a gateway whose requests arrive on another interface than
   * that of the node's default route, by which the replies leave.
   */
  public static List<String> notes(
      Map<IpAddress, PlacementAnswer.Situation> placement, Speakers speakers) {
    Map<IpAddress, SpeakerView> announcers = announcers(speakers);
    Map<String, String> notes = new TreeMap<>();
    placement.forEach(
        (address, situation) ->
            Optional.ofNullable(announcers.get(address))
                .filter(view -> situation.gateway().isEmpty())
                .flatMap(view -> byDefaultRoute(view, address))
                .ifPresent(
                    way ->
                        notes.putIfAbsent(
                            situation.pool(),
                            "Note: replies from the pool %s %s."
                                .formatted(situation.pool(), way))));
    return List.copyOf(notes.values());
  }

  private static Map<IpAddress, SpeakerView> announcers(Speakers speakers) {
    Map<IpAddress, SpeakerView> byAddress = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      view.announced().stream()
          .flatMap(text -> IpAddress.tryParse(text).stream())
          .forEach(address -> byAddress.put(address, view));
    }
    return byAddress;
  }

  /**
   * Returns what a speaker reports about sending replies through a gateway. If the gateway works
   * for only some addresses, the speaker reports an active and an inactive entry. The inactive one
   * is returned, because it describes the problem.
   */
  private static Optional<GatewayStatus> status(SpeakerView view, IpAddress gateway) {
    return view.document().rules().gateways().stream()
        .filter(status -> status.gateway().equals(gateway.toString()))
        .min(Comparator.comparing(GatewayStatus::active));
  }

  private static String throughGateway(SpeakerView view, IpAddress gateway) {
    GatewayStatus status =
        status(view, gateway)
            .orElse(
                new GatewayStatus(
                    "",
                    "",
                    false,
                    "its speaker has loaded no nftables rules for that gateway",
                    "turn on the node rules"));
    String problem =
        status.problem().isEmpty() ? "" : ": " + status.problem() + "; " + status.fix();
    return status.active()
        ? "leave %s through the gateway %s on %s%s"
            .formatted(view.node(), gateway, status.link(), problem)
        : "follow the routes of %s, which does not use the gateway %s%s"
            .formatted(view.node(), gateway, problem.isEmpty() ? " yet" : problem);
  }

  /**
   * Describes the asymmetric path if the address is in the subnet of one interface of the node, and
   * the default route uses another. Returns empty otherwise.
   */
  private static Optional<String> byDefaultRoute(SpeakerView view, IpAddress address) {
    List<String> arrival =
        view.document().speakers().stream()
            .filter(report -> report.node().equals(view.node()))
            .flatMap(report -> report.toReport().stream())
            .flatMap(report -> report.links().stream())
            .filter(link -> link.isOnLink(address))
            .map(Link::name)
            .toList();
    return view.document().defaultRoutes().stream()
        .filter(route -> route.family().equals(address.family().toString()))
        .filter(route -> !arrival.isEmpty() && !arrival.contains(route.link()))
        .findFirst()
        .map(
            route ->
                ("leave %s by its default route on %s, although the requests arrive on %s. If a firewall discards the replies, give the pool the annotation %s")
                    .formatted(view.node(), route.link(), arrival.get(0), AddressPool.GATEWAY));
  }
}
