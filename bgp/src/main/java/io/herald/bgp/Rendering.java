package io.herald.bgp;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The FRR configuration that a node should have for its peers and routes.
 *
 * @param parts the pieces of configuration, in the order in which they are created
 * @param peers the BGPPeers that are included
 * @param problems messages about peers that were left out or cannot work
 * @param refusedExtras messages about {@code bgpextras} lines that were left out
 */
record Rendering(
    List<Part> parts, List<BgpPeer> peers, List<String> problems, List<String> refusedExtras) {

  static final Rendering NONE = new Rendering(List.of(), List.of(), List.of(), List.of());

  static final String NO_IMPORT_CHECK = "no bgp network import-check";

  /**
   * The setting that makes FRR send updates as soon as a session opens. By default, FRR 8.4 pauses
   * for a second in a new session, and can lose a withdrawal during that time. The neighbor would
   * then keep the route until the session is reset.
   */
  private static final String NO_COALESCING = "coalesce-time 0";

  /** The settings that Herald gives to a BGP instance that it creates, besides the router ID. */
  static final List<String> INSTANCE_SETTINGS =
      List.of(
          "no bgp default ipv4-unicast",
          "no bgp ebgp-requires-policy",
          NO_COALESCING,
          NO_IMPORT_CHECK,
          "bgp graceful-restart preserve-fw-state");

  /**
   * The settings that affect all neighbors of an instance. They are omitted in a shared FRR, where
   * an administrator may later add neighbors that expect FRR's defaults.
   */
  private static final List<String> FOR_ALL_NEIGHBORS =
      List.of("no bgp default ipv4-unicast", "no bgp ebgp-requires-policy", NO_COALESCING);

  Rendering {
    parts = List.copyOf(parts);
    peers = List.copyOf(peers);
    problems = List.copyOf(problems);
    refusedExtras = List.copyOf(refusedExtras);
  }

  /**
   * Renders a node's routing for an FRR that only Herald uses and that is newer than version 8.4.
   */
  static Rendering of(
      NodeRouting routing, Map<String, ForeignInstance> others, Optional<IpAddress> routerId) {
    return of(routing, others, routerId, true, false);
  }

  /**
   * Renders the peers and routes of one node as FRR configuration.
   *
   * @param others the BGP instances in FRR that Herald does not own, by VRF
   * @param routerId the router ID to use if no peer sets one; empty to let FRR choose
   * @param exclusive whether only Herald uses this FRR
   * @param faultyPrefixIndex whether to work around a bug in the route maps of FRR up to 8.4; see
   *     {@link Frr#hasFaultyPrefixIndex}
   */
  static Rendering of(
      NodeRouting routing,
      Map<String, ForeignInstance> others,
      Optional<IpAddress> routerId,
      boolean exclusive,
      boolean faultyPrefixIndex) {
    PeerSelection selection = new PeerSelection(routing, others);
    List<BgpPeer> peers = selection.chosen;
    List<String> problems = new ArrayList<>(selection.refusals());
    List<Part> parts = new ArrayList<>();
    routing.bfdProfiles().stream()
        .filter(profile -> peers.stream().anyMatch(peer -> uses(peer, profile)))
        .map(Rendering::bfdProfile)
        .forEach(parts::add);
    RouteMaps routeMaps = new RouteMaps(peers, routing.routes());
    if (!peers.isEmpty()) {
      parts.add(Part.policy("route-map " + FrrNames.INBOUND + " deny 1", List.of()));
    }
    peers.forEach(
        peer ->
            parts.add(
                Part.policy(
                    "route-map " + FrrNames.outbound(peer.name()) + " deny 65535", List.of())));
    parts.addAll(routeMaps.policies);
    // Ignore bgpextras on a node without peers, where its lines would create an unwanted BGP
    // instance.
    ExtraConfiguration extra =
        new ExtraConfiguration(
            peers.isEmpty() ? "" : routing.extraConfiguration(), faultyPrefixIndex);
    extra.parts.stream().filter(Rendering::isDefinition).forEach(parts::add);
    instances(peers, others, routerId, exclusive)
        .forEach(instance -> parts.add(withoutOverridden(instance, extra)));
    parts.addAll(extraInstances(extra, peers, others));
    extra.parts.stream().filter(ExtraConfiguration::isRestartTime).forEach(parts::add);
    parts.addAll(routeMaps.networks);
    peers.forEach(peer -> parts.addAll(PeerRendering.render(peer, extra)));
    for (BgpPeer peer : peers) {
      ForeignInstance other = others.get(peer.vrf());
      if (other != null && other.checksNetworks()) {
        problems.add(
            "BGPPeer %s: the FRR that runs on this node announces only what the node has a route"
                    .formatted(peer.name())
                + " for; add \"%s\" to its \"%s\"".formatted(NO_IMPORT_CHECK, other.header()));
      }
    }

    List<String> refusedExtras = new ArrayList<>(extra.problems);
    for (Part part : extra.parts) {
      if (peers.stream().anyMatch(peer -> describes(part, peer))) {
        refusedExtras.add(
            "\"%s\": Herald sets this neighbor's description itself, to recognize it; remove the line"
                .formatted(part.lines().get(0)));
      } else if (!isDefinition(part) && !ExtraConfiguration.isRestartTime(part)) {
        parts.add(part);
      }
    }
    return new Rendering(parts, peers, problems, refusedExtras);
  }

  /**
   * Returns whether a {@code bgpextras} entry is at the top level, as route maps and lists are.
   * These entries are sent first, because FRR looks up a name at the moment when another line
   * refers to it.
   */
  private static boolean isDefinition(Part extra) {
    return extra.path().isEmpty();
  }

  /**
   * Returns the BGP instance without those of Herald's settings that a {@code bgpextras} line
   * overrides. Herald would otherwise keep switching between the two values.
   */
  private static Part withoutOverridden(Part instance, ExtraConfiguration extra) {
    List<String> lines = new ArrayList<>(instance.lines());
    lines.removeIf(line -> extra.overrides(List.of(instance.key()), anyValueOf(line)));
    return instance(lines);
  }

  /**
   * Returns a regular expression that matches the line's setting with any number or IPv4 address as
   * its value. For {@code coalesce-time 0}, it also matches {@code coalesce-time 500}.
   */
  private static String anyValueOf(String line) {
    return ConfigLines.positive(line).replaceFirst(" [0-9.]+$", "") + "( [0-9.]+)?";
  }

  /**
   * Returns the BGP instances that {@code bgpextras} lines configure in VRFs without a peer or an
   * existing instance. Herald creates them and marks them as its own, so that it can remove them
   * together with those lines.
   */
  private static List<Part> extraInstances(
      ExtraConfiguration extra, List<BgpPeer> peers, Map<String, ForeignInstance> others) {
    Map<String, Part> byVrf = new TreeMap<>();
    extra.parts.stream()
        .flatMap(part -> part.path().stream().limit(1))
        .flatMap(header -> InstanceParser.ofHeader(header).stream())
        .forEach(
            parser ->
                byVrf.putIfAbsent(
                    parser.vrf(), instance(List.of(parser.key(), FrrNames.INSTANCE_MARKER))));
    byVrf.keySet().removeAll(others.keySet());
    peers.forEach(peer -> byVrf.remove(peer.vrf()));
    return List.copyOf(byVrf.values());
  }

  private static boolean describes(Part extra, BgpPeer peer) {
    return extra
        .firstLine()
        .matches("(no )?neighbor \\Q" + PeerRendering.neighbor(peer) + "\\E description\\b.*");
  }

  private static boolean uses(BgpPeer peer, BfdProfile profile) {
    return peer.bfdProfile().equals(Optional.of(profile.name()));
  }

  /**
   * Renders a BFD profile. Every value is set explicitly, even a default, so that the lines
   * overwrite an older version of the profile in FRR.
   */
  private static Part bfdProfile(BfdProfile profile) {
    String header = "profile " + FrrNames.bfdProfile(profile.name());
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

  /**
   * Returns a {@code router bgp} block for each VRF that has peers, unless FRR already has an
   * instance there that Herald does not own.
   */
  private static List<Part> instances(
      List<BgpPeer> peers,
      Map<String, ForeignInstance> others,
      Optional<IpAddress> routerId,
      boolean exclusive) {
    Map<String, Part> instances = new TreeMap<>();
    for (BgpPeer peer : peers) {
      if (!others.containsKey(peer.vrf())) {
        instances.computeIfAbsent(
            peer.vrf(),
            vrf ->
                instance(
                    FrrNames.instance(peer.myAsn(), vrf),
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
        .filter(setting -> exclusive || !FOR_ALL_NEIGHBORS.contains(setting))
        .forEach(lines::add);
    lines.add(FrrNames.INSTANCE_MARKER);
    lines.add(routerId.map(id -> "bgp router-id " + id).orElse("no bgp router-id"));
    return instance(lines);
  }

  private static Part instance(List<String> lines) {
    String header = lines.get(0);
    return new Part(
        Part.Kind.INSTANCE,
        header,
        List.of(),
        lines,
        List.of("no " + header),
        String.join("\n", lines));
  }
}
