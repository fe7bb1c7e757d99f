package io.herald.model.testing;

import io.herald.model.config.BgpPeer;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;

/** Builds BGPPeers for tests. */
public final class Peers {
  private Peers() {}

  public static BgpPeer peer(String name, String address, LabelSelector... nodes) {
    return new BgpPeer(
        name,
        64512,
        new BgpPeer.RemoteAs.Fixed(64513),
        Optional.empty(),
        new BgpPeer.Neighbor.At(IpAddress.parse(address)),
        Optional.empty(),
        BgpPeer.DEFAULT_PORT,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(nodes),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        "",
        false);
  }
}
