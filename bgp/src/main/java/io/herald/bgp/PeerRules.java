package io.herald.bgp;

import io.herald.actors.config.BfdProfile;
import io.herald.actors.config.BgpPeer;
import io.herald.actors.routing.NodeRouting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Validates a BGPPeer as a node would, without needing FRR. */
public final class PeerRules {

  private PeerRules() {}

  /**
   * Returns why no node can have a session with this peer, as "field reason; fix". Its Secret and
   * its BFD profile are assumed to exist.
   */
  public static Optional<String> refusal(BgpPeer peer) {
    return refusals(List.of(peer)).values().stream().findFirst();
  }

  /**
   * Returns "reason; fix" by name for the valid peers that one node cannot have with the others.
   */
  public static Map<String, String> conflicts(List<BgpPeer> peers) {
    return refusals(peers.stream().filter(peer -> refusal(peer).isEmpty()).toList());
  }

  /** Returns a node's routing as if the peers' Secrets and BFD profiles existed. */
  static NodeRouting assumedRouting(List<BgpPeer> peers, String extras) {
    List<BfdProfile> profiles =
        peers.stream().flatMap(peer -> peer.bfdProfile().stream()).map(PeerRules::profile).toList();
    return new NodeRouting(
        peers.stream().map(PeerRules::withoutSecret).toList(), profiles, List.of(), extras);
  }

  private static Map<String, String> refusals(List<BgpPeer> peers) {
    NodeRouting routing = assumedRouting(peers, "");
    Map<String, String> byName = new TreeMap<>();
    for (String refusal : new PeerSelection(routing, Map.of()).refusals) {
      String[] parts = refusal.substring("BGPPeer ".length()).split(": ", 2);
      byName.put(parts[0], parts[1]);
    }
    return byName;
  }

  private static BgpPeer withoutSecret(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof BgpPeer.Authentication.Secret secret
        ? peer.withPassword(Markers.checksum(secret.name()))
        : peer;
  }

  private static BfdProfile profile(String name) {
    Optional<Integer> unset = Optional.empty();
    return new BfdProfile(name, unset, unset, unset, unset, false, false, unset);
  }
}
