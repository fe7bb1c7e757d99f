package io.herald.actors.serialization;

import io.herald.actors.serialization.proto.RoutingPart;
import io.herald.actors.serialization.proto.Session;
import io.herald.model.config.BgpCommunity;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.model.table.Table;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Converts BGP routes and the reports about BGP sessions to Protocol Buffers and back. Node names
 * and route attributes that several addresses share are written once, and referred to by index.
 */
final class RoutingMapping {
  private RoutingMapping() {}

  static RoutingPart toProto(Table.Part<RoutedAddress> part) {
    RoutingPart.Builder builder =
        RoutingPart.newBuilder().setVersion(ProtoMapping.toProto(part.version()));
    Map<String, Integer> nodes = new LinkedHashMap<>();
    Map<Offer, Integer> offers = new LinkedHashMap<>();
    for (RoutedAddress address : part.entries()) {
      var routed =
          io.herald.actors.serialization.proto.RoutedAddress.newBuilder()
              .setAddress(ProtoMapping.toProto(address.address()))
              .setService(ProtoMapping.toProto(address.service()));
      for (Offer offer : address.offers()) {
        routed.addOffers(offers.computeIfAbsent(offer, unused -> offers.size()));
      }
      builder.addAddresses(routed);
    }
    offers.keySet().forEach(offer -> builder.addOffers(toProto(offer, nodes)));
    return builder.addAllNodes(nodes.keySet()).build();
  }

  private static io.herald.actors.serialization.proto.Offer toProto(
      Offer offer, Map<String, Integer> nodes) {
    var builder =
        io.herald.actors.serialization.proto.Offer.newBuilder()
            .setPrefixLength(offer.prefixLength())
            .setLocalPref((int) offer.localPref())
            .setAsPathPrepend(offer.asPathPrepend())
            .addAllCommunities(offer.communities().stream().map(String::valueOf).sorted().toList())
            .addAllPeers(new TreeSet<>(offer.peers()));
    offer
        .nodes()
        .forEach(node -> builder.addNodes(nodes.computeIfAbsent(node, unused -> nodes.size())));
    return builder.build();
  }

  static Table.Part<RoutedAddress> fromProto(RoutingPart part) {
    List<Offer> offers =
        part.getOffersList().stream().map(offer -> fromProto(offer, part.getNodesList())).toList();
    return new Table.Part<>(
        ProtoMapping.fromProto(part.getVersion()),
        part.getAddressesList().stream()
            .map(
                address ->
                    new RoutedAddress(
                        ProtoMapping.fromProto(address.getAddress()),
                        ProtoMapping.fromProto(address.getService()),
                        address.getOffersList().stream().map(offers::get).toList()))
            .toList());
  }

  private static Offer fromProto(
      io.herald.actors.serialization.proto.Offer offer, List<String> nodes) {
    return new Offer(
        offer.getPrefixLength(),
        Integer.toUnsignedLong(offer.getLocalPref()),
        offer.getCommunitiesList().stream()
            .flatMap(text -> BgpCommunity.tryParse(text).stream())
            .collect(Collectors.toSet()),
        new HashSet<>(offer.getPeersList()),
        offer.getNodesList().stream()
            .map(nodes::get)
            .collect(Collectors.toCollection(TreeSet::new)),
        offer.getAsPathPrepend());
  }

  static io.herald.actors.serialization.proto.RouterReport toProto(RouterReport report) {
    return io.herald.actors.serialization.proto.RouterReport.newBuilder()
        .setNode(report.node())
        .setProblem(report.problem())
        .addAllRefusedExtras(report.refusedExtras())
        .addAllSessions(
            report.sessions().stream()
                .map(
                    session ->
                        Session.newBuilder()
                            .setPeer(session.peer())
                            .setNeighbor(session.neighbor())
                            .setVrf(session.vrf())
                            .setEstablished(session.established())
                            .setReason(session.reason())
                            .build())
                .toList())
        .build();
  }

  static RouterReport fromProto(io.herald.actors.serialization.proto.RouterReport report) {
    return new RouterReport(
        report.getNode(),
        report.getProblem(),
        report.getRefusedExtrasList(),
        report.getSessionsList().stream()
            .map(
                session ->
                    new SessionState(
                        session.getPeer(),
                        session.getNeighbor(),
                        session.getVrf(),
                        session.getEstablished(),
                        session.getReason()))
            .toList());
  }
}
