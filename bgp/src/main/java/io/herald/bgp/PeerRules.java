package io.herald.bgp;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.routing.NodeRouting;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Validates BGPPeers with the same rules that a speaker applies, but without FRR, so that {@code
 * kubectl herald} can check them.
 */
public final class PeerRules {

  private PeerRules() {}

  /**
   * Returns why no node can have a session with this peer. Its Secret and its BFD profile are
   * assumed to exist.
   */
  public static Optional<PeerRefusal> refusal(BgpPeer peer) {
    return refusals(List.of(peer)).values().stream().findFirst();
  }

  /**
   * Returns the peers that a node would refuse if it had all of these, by name, with the reasons.
   * For example, two peers in one VRF must not differ in {@code myASN}. Peers that are invalid by
   * themselves are ignored.
   */
  public static Map<String, PeerRefusal> conflicts(List<BgpPeer> peers) {
    return refusals(peers.stream().filter(peer -> refusal(peer).isEmpty()).toList());
  }

  /**
   * Returns a node's routing with these peers and no routes, in which placeholders stand for the
   * peers' Secrets and BFD profiles. The peers can thus be checked without reading those objects.
   */
  static NodeRouting assumedRouting(List<BgpPeer> peers, String extras) {
    List<BfdProfile> profiles =
        peers.stream().flatMap(peer -> peer.bfdProfile().stream()).map(PeerRules::profile).toList();
    return new NodeRouting(
        peers.stream().map(PeerRules::withoutSecret).toList(), profiles, List.of(), extras);
  }

  private static Map<String, PeerRefusal> refusals(List<BgpPeer> peers) {
    return new PeerSelection(assumedRouting(peers, ""), Map.of()).refused;
  }

  private static BgpPeer withoutSecret(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof BgpPeer.Authentication.Secret secret
        ? peer.withPassword(FrrNames.checksum(secret.name()))
        : peer;
  }

  private static BfdProfile profile(String name) {
    Optional<Integer> unset = Optional.empty();
    return new BfdProfile(name, unset, unset, unset, unset, false, false, unset);
  }
}
