package io.herald.bgp;

import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds peers for tests; fields that a test does not set have their defaults. */
final class Peers {

  String name;
  long myAsn = 64512;
  RemoteAs remoteAs = new RemoteAs.Fixed(65001);
  Optional<Long> localAsn = Optional.empty();
  Neighbor neighbor;
  Optional<IpAddress> sourceAddress = Optional.empty();
  int port = BgpPeer.DEFAULT_PORT;
  Optional<Duration> holdTime = Optional.empty();
  Optional<Duration> keepaliveTime = Optional.empty();
  Optional<Duration> connectTime = Optional.empty();
  Optional<IpAddress> routerId = Optional.empty();
  Optional<Authentication> authentication = Optional.empty();
  Optional<String> bfdProfile = Optional.empty();
  boolean gracefulRestart;
  boolean ebgpMultiHop;
  String vrf = "";
  boolean dualStack;

  private Peers(String name, Neighbor neighbor) {
    this.name = name;
    this.neighbor = neighbor;
  }

  static Peers at(String name, String address) {
    return new Peers(name, new Neighbor.At(IpAddress.parse(address)));
  }

  /** A peer at the other end of an interface. */
  static Peers through(String name, String link) {
    return new Peers(name, new Neighbor.Through(link));
  }

  Peers with(java.util.function.Consumer<Peers> settings) {
    settings.accept(this);
    return this;
  }

  BgpPeer peer() {
    return new BgpPeer(
        name,
        myAsn,
        remoteAs,
        localAsn,
        neighbor,
        sourceAddress,
        port,
        holdTime,
        keepaliveTime,
        connectTime,
        routerId,
        List.of(),
        authentication,
        bfdProfile,
        gracefulRestart,
        ebgpMultiHop,
        vrf,
        dualStack);
  }
}
