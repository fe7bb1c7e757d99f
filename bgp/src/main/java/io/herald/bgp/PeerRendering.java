package io.herald.bgp;

import io.herald.actors.config.BgpPeer;
import io.herald.actors.config.BgpPeer.Authentication;
import io.herald.actors.config.BgpPeer.Neighbor;
import io.herald.actors.config.BgpPeer.RemoteAs;
import io.herald.actors.net.IpFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Renders one BGP peer as an FRR neighbor. */
final class PeerRendering {

  /** FRR's default of 180 s would keep a dead node's routes for twice as long. */
  private static final Duration HOLD_TIME = Duration.ofSeconds(90);

  /** With FRR's default, a restarted router could be without routes for 120 s. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(10);

  private PeerRendering() {}

  static Part render(BgpPeer peer, String instance, ExtraConfiguration extra) {
    String neighbor = neighbor(peer);
    String prefix = "neighbor " + neighbor + " ";
    boolean unnumbered = peer.neighbor() instanceof Neighbor.Through;
    List<String> lines = new ArrayList<>();
    lines.add(prefix + (unnumbered ? "interface " : "") + "remote-as " + remoteAs(peer));
    // Keep the neighbor shut down until it is fully configured. Some routers refuse a session for
    // a while if it is changed as it opens.
    lines.add(prefix + "shutdown");
    settings(peer).forEach(setting -> lines.add(prefix + setting));
    for (IpFamily family : IpFamily.values()) {
      lines.add(Markers.addressFamily(family));
      if (families(peer).contains(family)) {
        lines.add(prefix + "activate");
        lines.add(prefix + "send-community all");
        lines.add(prefix + "route-map " + inbound(peer, extra) + " in");
        lines.add(prefix + "route-map " + Markers.outbound(peer.name()) + " out");
      } else {
        lines.add("no " + prefix + "activate");
      }
      lines.add("exit-address-family");
    }
    // The temporary description marks the neighbor as Herald's, in case the speaker dies midway.
    String description = prefix + "description " + Markers.HERALD + " ";
    String identity = Markers.checksum(String.join("\n", lines)) + " " + peer.name();
    lines.add(1, description + "unfinished");
    String password = password(peer);
    if (!password.isEmpty()) {
      lines.add(2, prefix + "password " + password);
    }
    lines.add("no " + prefix + "shutdown");
    lines.add(description + identity);
    return part(instance, neighbor, unnumbered, lines, identity, password);
  }

  /**
   * Returns the part for one of Herald's neighbors.
   *
   * @param description the peer's name and a checksum of its lines, except the password
   * @param password empty if there is none
   */
  static Part part(
      String instance,
      String neighbor,
      boolean unnumbered,
      List<String> lines,
      String description,
      String password) {
    return new Part(
        Part.Kind.NEIGHBOR,
        key(instance, neighbor),
        List.of(instance),
        lines,
        List.of("no neighbor " + neighbor + (unnumbered ? " interface" : "")),
        description + "\n" + password);
  }

  static String key(String instance, String neighbor) {
    return instance + " neighbor " + neighbor;
  }

  /**
   * MetalLB's users accept routes by defining its inbound route map in the extra configuration. If
   * FRR rejects that, the map is missing, and FRR denies all routes.
   */
  private static String inbound(BgpPeer peer, ExtraConfiguration extra) {
    String name = neighbor(peer) + (peer.vrf().isEmpty() ? "" : "-" + peer.vrf()) + "-in";
    return extra.definesRouteMap(name) ? name : Markers.INBOUND;
  }

  private static List<String> settings(BgpPeer peer) {
    List<String> settings = new ArrayList<>();
    peer.localAsn()
        .filter(asn -> asn != peer.myAsn())
        .ifPresent(asn -> settings.add("local-as " + asn + " no-prepend replace-as"));
    if (peer.port() != BgpPeer.DEFAULT_PORT) {
      settings.add("port " + peer.port());
    }
    Duration hold = peer.holdTime().orElse(HOLD_TIME);
    Duration keepalive = peer.keepaliveTime().orElse(hold.dividedBy(3));
    settings.add("timers " + keepalive.toSeconds() + " " + hold.toSeconds());
    settings.add("timers connect " + peer.connectTime().orElse(CONNECT_TIME).toSeconds());
    peer.sourceAddress().ifPresent(address -> settings.add("update-source " + address));
    if (!isInternal(peer) && peer.neighbor() instanceof Neighbor.At at) {
      if (peer.ebgpMultiHop()) {
        settings.add("ebgp-multihop");
      } else if (!at.address().isIpv4()) {
        // A node whose address is a /128 has no subnet that contains the neighbor.
        settings.add("disable-connected-check");
      }
    }
    // By default FRR advertises graceful restart helper mode. Some routers mistake that for the
    // full capability, and keep a dead node's routes for two minutes.
    settings.add(peer.gracefulRestart() ? "graceful-restart" : "graceful-restart-disable");
    peer.bfdProfile()
        .ifPresent(
            profile -> {
              settings.add("bfd");
              settings.add("bfd profile " + Markers.bfdProfile(profile));
            });
    return settings;
  }

  /** Returns FRR's name for the neighbor: an address or an interface. */
  static String neighbor(BgpPeer peer) {
    return peer.neighbor() instanceof Neighbor.At at
        ? at.address().toString()
        : ((Neighbor.Through) peer.neighbor()).name();
  }

  /** Returns the address families that the session carries. */
  static Set<IpFamily> families(BgpPeer peer) {
    return peer.neighbor() instanceof Neighbor.At at && !peer.dualStackAddressFamily()
        ? EnumSet.of(at.address().family())
        : EnumSet.allOf(IpFamily.class);
  }

  /** Returns whether the session is iBGP. */
  static boolean isInternal(BgpPeer peer) {
    return peer.remoteAs() == RemoteAs.Dynamic.INTERNAL
        || peer.remoteAs().equals(new RemoteAs.Fixed(peer.myAsn()));
  }

  private static String remoteAs(BgpPeer peer) {
    return peer.remoteAs() instanceof RemoteAs.Fixed fixed
        ? String.valueOf(fixed.number())
        : peer.remoteAs() == RemoteAs.Dynamic.INTERNAL ? "internal" : "external";
  }

  private static String password(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof Authentication.Password password
        ? password.text()
        : "";
  }
}
