package io.herald.bgp;

import io.herald.actors.config.BfdProfile;
import io.herald.actors.config.BgpPeer;
import io.herald.actors.routing.NodeRouting;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates a BGPPeer as a node would, without needing FRR. */
public final class PeerRules {

  private PeerRules() {}

  /**
   * Returns why no node can have a session with this peer, as "field reason; fix". Its Secret and
   * its BFD profile are assumed to exist.
   */
  public static Optional<String> refusal(BgpPeer peer) {
    boolean hasSecret = peer.authentication().orElse(null) instanceof BgpPeer.Authentication.Secret;
    List<BfdProfile> profiles = peer.bfdProfile().map(PeerRules::profile).stream().toList();
    NodeRouting alone =
        new NodeRouting(
            List.of(hasSecret ? peer.withPassword("any") : peer), profiles, List.of(), "");
    return new PeerSelection(alone, Map.of())
        .refusals.stream().findFirst().map(text -> text.substring(text.indexOf(": ") + 2));
  }

  private static BfdProfile profile(String name) {
    Optional<Integer> unset = Optional.empty();
    return new BfdProfile(name, unset, unset, unset, unset, false, false, unset);
  }
}
