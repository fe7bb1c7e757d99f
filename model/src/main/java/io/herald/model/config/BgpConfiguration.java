package io.herald.model.config;

import io.herald.model.meta.ObjectRef;
import java.util.List;
import java.util.Map;

/**
 * The BGP part of Herald's configuration, in which all references between objects have been
 * resolved.
 *
 * @param communities the values of the community aliases, by alias
 * @param peerObjects the Kubernetes object that defines each peer, by the peer's name
 */
public record BgpConfiguration(
    List<BgpPeer> peers,
    List<BgpAdvertisement> advertisements,
    List<BfdProfile> bfdProfiles,
    Map<String, BgpCommunity> communities,
    Map<String, ObjectRef> peerObjects) {

  public static final BgpConfiguration NONE =
      new BgpConfiguration(List.of(), List.of(), List.of(), Map.of(), Map.of());

  public BgpConfiguration {
    peers = List.copyOf(peers);
    advertisements = List.copyOf(advertisements);
    bfdProfiles = List.copyOf(bfdProfiles);
    communities = Map.copyOf(communities);
    peerObjects = Map.copyOf(peerObjects);
  }
}
