package io.herald.bgp;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the BGPPeers that can be configured together in one FRR, and records why the other peers
 * are refused. If two peers conflict, the one whose name sorts first wins.
 */
final class PeerSelection {

  /**
   * Matches a valid Kubernetes object name. A peer's name appears in FRR commands, and such a name
   * cannot inject another command.
   */
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

  /**
   * Matches the name of an interface or a VRF. This is stricter than Linux, which allows any 15
   * bytes except slash and space, because FRR must read the name as one word.
   */
  private static final Pattern INTERFACE = Pattern.compile("[!-~&&[^/\"?]]{1,15}");

  private static final String ONLY_ONE = ", and a node can have only one per VRF";
  private static final String SAME_OR_VRF =
      "give both BGPPeers the same value, or give one of them another spec.vrf";

  private final Set<String> profiles;
  private final Map<String, ForeignInstance> foreignInstances;
  private final Map<String, BgpPeer> firstInVrf = new HashMap<>();
  private final Map<String, IpAddress> routerIds = new HashMap<>();
  private final Set<String> neighbors = new HashSet<>();

  final List<BgpPeer> chosen = new ArrayList<>();
  final Map<String, PeerRefusal> refused = new TreeMap<>();

  /**
   * Selects among the peers of {@code routing}.
   *
   * @param foreignInstances the BGP instances in FRR that Herald does not own, by VRF
   */
  PeerSelection(NodeRouting routing, Map<String, ForeignInstance> foreignInstances) {
    this.foreignInstances = foreignInstances;
    this.profiles =
        routing.bfdProfiles().stream().map(BfdProfile::name).collect(Collectors.toSet());
    routing.peers().stream().sorted(Comparator.comparing(BgpPeer::name)).forEach(this::consider);
  }

  List<String> refusals() {
    List<String> messages = new ArrayList<>();
    refused.forEach(
        (name, why) ->
            messages.add(
                "BGPPeer %s: %s; %s".formatted(printable(name), why.description(), why.fix())));
    return messages;
  }

  private void consider(BgpPeer peer) {
    Optional<PeerRefusal> refusal =
        badText(peer).or(() -> badCombination(peer)).or(() -> conflict(peer));
    if (refusal.isPresent()) {
      refused.put(peer.name(), refusal.get());
      return;
    }
    chosen.add(peer);
    firstInVrf.putIfAbsent(peer.vrf(), peer);
    peer.routerId().ifPresent(id -> routerIds.putIfAbsent(peer.vrf(), id));
    neighbors.add(neighborKey(peer));
  }

  /**
   * Returns a refusal if the peer's name, interface, VRF or password is unusable, above all if it
   * could inject a word or a line into FRR's configuration.
   */
  private static Optional<PeerRefusal> badText(BgpPeer peer) {
    if (!NAME.matcher(peer.name()).matches()) {
      return refuse("", "metadata.name is not a valid Kubernetes name", "rename it");
    }
    if (peer.neighbor() instanceof Neighbor.Through through
        && !INTERFACE.matcher(through.name()).matches()) {
      return refuse("interface", "is not an interface name", "give one, such as eth0");
    }
    if (peer.vrf().equals("default")) {
      return refuse("vrf", "must not be \"default\"", "remove it, which selects the default VRF");
    }
    if (!peer.vrf().isEmpty() && !INTERFACE.matcher(peer.vrf()).matches()) {
      return refuse("vrf", "is not a VRF name", "give one, such as red");
    }
    return peer.authentication().flatMap(PeerSelection::badPassword);
  }

  private static Optional<PeerRefusal> badPassword(Authentication authentication) {
    if (authentication instanceof Authentication.Password password) {
      return password.isUsable()
          ? Optional.empty()
          : refuse(
              "password", Authentication.Password.UNUSABLE, "change it here and at the neighbor");
    }
    return refuse("passwordSecret", "names a Secret that has not been read", "check that Secret");
  }

  private Optional<PeerRefusal> badCombination(BgpPeer peer) {
    if (peer.bfdProfile().isPresent() && !profiles.contains(peer.bfdProfile().get())) {
      return refuse(
          "bfdProfile", printable(peer.bfdProfile().get()) + " does not exist", "create it");
    }
    if (peer.routerId().isPresent() && !peer.routerId().get().isIpv4()) {
      return refuse("routerID", "is not an IPv4 address", "give one, such as 192.168.1.10");
    }
    boolean hasLocalAsn = peer.localAsn().filter(asn -> asn != peer.myAsn()).isPresent();
    if (hasLocalAsn && PeerRendering.isInternal(peer)) {
      return refuse("localASN", "is for neighbors of another AS", "remove it");
    }
    if (hasLocalAsn && peer.remoteAs().equals(new RemoteAs.Fixed(peer.localAsn().get()))) {
      return refuse("localASN", "is the neighbor's own AS", "give another one, or none");
    }
    if (peer.neighbor() instanceof Neighbor.At at) {
      if (at.address().isLinkLocal()) {
        return refuse("peerAddress", "is link-local", "give spec.interface in its place");
      }
      if (peer.sourceAddress().filter(own -> own.family() != at.address().family()).isPresent()) {
        return refuse(
            "sourceAddress",
            "is not of the family of spec.peerAddress",
            "give an %s address".formatted(at.address().family()));
      }
    } else if (peer.port() != BgpPeer.DEFAULT_PORT) {
      return refuse("peerPort", "cannot be used with spec.interface", "remove it");
    }
    return Optional.empty();
  }

  /**
   * Returns a refusal if the peer conflicts with a peer that is already selected, or with a BGP
   * instance in FRR that Herald does not own.
   */
  private Optional<PeerRefusal> conflict(BgpPeer peer) {
    ForeignInstance other = foreignInstances.get(peer.vrf());
    String neighbor = PeerRendering.neighbor(peer) + inVrf(peer);
    if (other != null && !other.isReadable()) {
      return refuse(
          "",
          "the FRR that runs on this node has \"%s\", which Herald cannot read, so Herald"
                  .formatted(printable(other.header()))
              + " leaves that BGP instance alone and opens no session in it",
          "give that FRR an AS number in plain notation");
    }
    if (other != null && other.asn() != peer.myAsn()) {
      return refuse(
          "myASN",
          "is %d, but the FRR that runs on this node has AS %d%s"
              .formatted(peer.myAsn(), other.asn(), inVrf(peer)),
          "give that AS number");
    }
    if (other != null && other.neighbors().contains(PeerRendering.neighbor(peer))) {
      return refuse(
          "",
          "the FRR that runs on this node already has the neighbor " + neighbor,
          "remove that neighbor from FRR's own configuration");
    }
    BgpPeer first = firstInVrf.get(peer.vrf());
    if (first != null && first.myAsn() != peer.myAsn()) {
      return refuse(
          "myASN",
          "is %d, but BGPPeer %s has %d%s%s"
              .formatted(peer.myAsn(), first.name(), first.myAsn(), inVrf(peer), ONLY_ONE),
          SAME_OR_VRF);
    }
    IpAddress routerId = routerIds.get(peer.vrf());
    if (routerId != null && peer.routerId().filter(id -> !id.equals(routerId)).isPresent()) {
      return refuse(
          "routerID",
          "is %s, but another BGPPeer has %s%s%s"
              .formatted(peer.routerId().get(), routerId, inVrf(peer), ONLY_ONE),
          SAME_OR_VRF);
    }
    if (neighbors.contains(neighborKey(peer))) {
      return refuse("", "another BGPPeer has the neighbor " + neighbor, "remove one of them");
    }
    return Optional.empty();
  }

  private static Optional<PeerRefusal> refuse(String field, String reason, String fix) {
    return Optional.of(new PeerRefusal(field, reason, fix));
  }

  private static String neighborKey(BgpPeer peer) {
    return peer.vrf() + "|" + PeerRendering.neighbor(peer);
  }

  private static String inVrf(BgpPeer peer) {
    return peer.vrf().isEmpty() ? "" : " in VRF " + peer.vrf();
  }

  /** Replaces unprintable characters, so that a message stays on one line. */
  static String printable(String text) {
    return text.replaceAll("[^ -~]", "?");
  }
}
