package io.herald.bgp;

import io.herald.actors.config.BfdProfile;
import io.herald.actors.config.BgpPeer;
import io.herald.actors.net.IpAddress;
import io.herald.actors.routing.NodeRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a node does over BGP, as parts of FRR's configuration.
 *
 * @param parts in the order in which they are made
 * @param peers the peers that are in it
 * @param problems what is left out, and why
 * @param refusedExtras the same of the extra configuration
 */
record Rendering(
    List<Part> parts, List<BgpPeer> peers, List<String> problems, List<String> refusedExtras) {

  /** Nothing. */
  static final Rendering NONE = new Rendering(List.of(), List.of(), List.of(), List.of());

  static final String NO_IMPORT_CHECK = "no bgp network import-check";

  /** What every instance of Herald's is told, besides its BGP identifier. */
  static final List<String> INSTANCE_SETTINGS =
      List.of(
          "no bgp default ipv4-unicast",
          "no bgp ebgp-requires-policy",
          NO_IMPORT_CHECK,
          "bgp graceful-restart preserve-fw-state");

  /**
   * Of these, what concerns other neighbours too. An FRR of the node's own may be told of such
   * neighbours later, for the same instance, and means them to have FRR's defaults.
   */
  private static final List<String> FOR_ALL_NEIGHBOURS =
      List.of("no bgp default ipv4-unicast", "no bgp ebgp-requires-policy");

  Rendering {
    parts = List.copyOf(parts);
    peers = List.copyOf(peers);
    problems = List.copyOf(problems);
    refusedExtras = List.copyOf(refusedExtras);
  }

  /**
   * Renders.
   *
   * @param others the instances of BGP that are not Herald's, by VRF
   * @param routerId the node's, where no peer has one; empty for what FRR finds
   */
  static Rendering of(
      NodeRouting routing, Map<String, Instance> others, Optional<IpAddress> routerId) {
    return of(routing, others, routerId, true);
  }

  /**
   * Renders.
   *
   * @param exclusive whether the FRR serves Herald alone
   */
  static Rendering of(
      NodeRouting routing,
      Map<String, Instance> others,
      Optional<IpAddress> routerId,
      boolean exclusive) {
    PeerSelection selection = new PeerSelection(routing, others);
    List<BgpPeer> peers = selection.chosen;
    List<String> problems = new ArrayList<>(selection.refusals);
    List<Part> parts = new ArrayList<>();
    routing.bfdProfiles().stream()
        .filter(profile -> peers.stream().anyMatch(peer -> uses(peer, profile)))
        .map(Rendering::bfdProfile)
        .forEach(parts::add);
    RouteMaps announcements = new RouteMaps(peers, routing.routes());
    if (!peers.isEmpty()) {
      parts.add(Part.policy("route-map " + Marks.INBOUND + " deny 1", List.of()));
    }
    peers.forEach(
        peer ->
            parts.add(
                Part.policy(
                    "route-map " + Marks.outbound(peer.name()) + " deny 65535", List.of())));
    parts.addAll(announcements.policies());
    parts.addAll(instances(peers, others, routerId, exclusive));
    parts.addAll(announcements.networks());
    peers.forEach(
        peer -> parts.add(PeerRendering.render(peer, Marks.instance(peer.myAsn(), peer.vrf()))));
    for (BgpPeer peer : peers) {
      Instance other = others.get(peer.vrf());
      if (other != null && other.checksNetworks()) {
        problems.add(
            "BGPPeer %s: the FRR that runs on this node announces only what the node has a route"
                    .formatted(peer.name())
                + " for; add \"%s\" to its \"%s\"".formatted(NO_IMPORT_CHECK, other.header()));
      }
    }
    // Without a neighbour they would make an instance that nobody asked for.
    ExtraConfiguration extra =
        new ExtraConfiguration(peers.isEmpty() ? "" : routing.extraConfiguration());
    List<String> refusedExtras = new ArrayList<>(extra.problems);
    for (Part part : extra.parts) {
      if (peers.stream().anyMatch(peer -> describes(part, peer))) {
        refusedExtras.add(
            "\"%s\": Herald knows its neighbours by their descriptions; remove the line"
                .formatted(part.lines().get(0)));
      } else {
        parts.add(part);
      }
    }
    return new Rendering(parts, peers, problems, refusedExtras);
  }

  private static boolean describes(Part extra, BgpPeer peer) {
    return extra
        .lines()
        .get(0)
        .matches("(no )?neighbor \\Q" + PeerRendering.neighbour(peer) + "\\E description\\b.*");
  }

  private static boolean uses(BgpPeer peer, BfdProfile profile) {
    return peer.bfdProfile().equals(Optional.of(profile.name()));
  }

  /** Every value is given, so that it takes the place of an older one. */
  private static Part bfdProfile(BfdProfile profile) {
    String header = "profile " + Marks.bfdProfile(profile.name());
    List<String> lines =
        List.of(
            header,
            "receive-interval " + profile.receiveInterval().orElse(300),
            "transmit-interval " + profile.transmitInterval().orElse(300),
            "detect-multiplier " + profile.detectMultiplier().orElse(3),
            "echo transmit-interval " + profile.echoInterval().orElse(50),
            "echo receive-interval " + profile.echoInterval().orElse(50),
            (profile.echoMode() ? "" : "no ") + "echo-mode",
            (profile.passiveMode() ? "" : "no ") + "passive-mode",
            "minimum-ttl " + profile.minimumTtl().orElse(254));
    return new Part(
        Part.Kind.BFD_PROFILE,
        header,
        List.of("bfd"),
        lines,
        List.of("no " + header),
        String.join("\n", lines));
  }

  /** One for each VRF, unless somebody else's is there already. */
  private static List<Part> instances(
      List<BgpPeer> peers,
      Map<String, Instance> others,
      Optional<IpAddress> routerId,
      boolean exclusive) {
    Map<String, Part> instances = new TreeMap<>();
    for (BgpPeer peer : peers) {
      if (!others.containsKey(peer.vrf())) {
        instances.computeIfAbsent(
            peer.vrf(),
            vrf ->
                instance(
                    Marks.instance(peer.myAsn(), vrf),
                    peers.stream()
                        .filter(other -> other.vrf().equals(vrf))
                        .flatMap(other -> other.routerId().stream())
                        .findFirst()
                        .or(() -> routerId),
                    exclusive));
      }
    }
    return List.copyOf(instances.values());
  }

  private static Part instance(String header, Optional<IpAddress> routerId, boolean exclusive) {
    List<String> lines = new ArrayList<>(List.of(header));
    INSTANCE_SETTINGS.stream()
        .filter(setting -> exclusive || !FOR_ALL_NEIGHBOURS.contains(setting))
        .forEach(lines::add);
    lines.add(Marks.INSTANCE);
    lines.add(routerId.map(id -> "bgp router-id " + id).orElse("no bgp router-id"));
    return new Part(
        Part.Kind.INSTANCE,
        header,
        List.of(),
        lines,
        List.of("no " + header),
        String.join("\n", lines));
  }
}
