package io.herald.bgp;

import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Renders one BGPPeer as the configuration of an FRR neighbor. A change to a setting that needs a
 * new session makes Herald remove the neighbor and create it again. Other settings are changed
 * while the session stays up.
 */
final class PeerRendering {

  /**
   * The hold time of a BGPPeer that sets none. With FRR's default of 180 s, routers would keep a
   * dead node's routes for twice as long.
   */
  private static final Duration HOLD_TIME = Duration.ofSeconds(90);

  /**
   * The interval between connection attempts for a BGPPeer that sets no {@code connectTime}. With
   * FRR's default, a router that has restarted could be without the node's routes for 120 s.
   */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(10);

  /** Matches the settings of a neighbor that take effect only in a new session. */
  private static final Pattern SESSION_SETTING =
      Pattern.compile(
          "(no )?neighbor \\S+ (remote-as|interface|local-as|local-role|port|timers \\d+|update-source"
              + "|ebgp-multihop|ttl-security|disable-connected-check|enforce-multihop|tcp-mss|password"
              + "|graceful-restart\\S*|activate|peer-group|passive|shutdown|\\S*capability\\S*"
              + "|\\S*addpath\\S*|route-\\S+-client|extended-optional-parameters)( .*)?");

  /**
   * The setting that makes FRR keep a copy of the routes that a neighbor sends, so that a changed
   * inbound filter can be applied to them. Asking the neighbor to resend its routes (route refresh)
   * is no substitute, because FRR 8.4 ignores that request unless the session has graceful restart.
   * The copy therefore fills only in a new session, so Herald resets the session when it turns this
   * on.
   */
  private static final String KEEP_RECEIVED = "soft-reconfiguration inbound";

  /**
   * The word in a neighbor's description while Herald is still creating the neighbor. A speaker
   * that finds it in FRR creates the neighbor again.
   */
  static final String UNFINISHED = "unfinished";

  private PeerRendering() {}

  /**
   * Returns the FRR configuration for a peer: first the neighbor itself, and then separately each
   * setting that can change without resetting the session.
   */
  static List<Part> render(BgpPeer peer, ExtraConfiguration extra) {
    String instance = FrrNames.instance(peer.myAsn(), peer.vrf());
    List<String> lines = lines(peer, extra);
    boolean unnumbered = peer.neighbor() instanceof Neighbor.Through;
    Part plain = part(instance, neighbor(peer), unnumbered, lines, "", "");
    String password = "";
    List<String> session = new ArrayList<>();
    for (String line : sessionLines(plain, extra)) {
      if (line.contains(" password ")) {
        password = line.replaceFirst(".*? password ", "");
      } else {
        session.add(line);
      }
    }
    families(peer).stream()
        .filter(family -> acceptsRoutes(peer, family, extra))
        .forEach(family -> session.add(family + " " + KEEP_RECEIVED));
    if (peer.gracefulRestart()
        || extra.overrides(
            List.of(instance), "neighbor " + Pattern.quote(neighbor(peer)) + " graceful-restart")) {
      extra.restartTime(instance).ifPresent(session::add);
    }
    String checksum = FrrNames.checksum(String.join("\n", session));
    List<Part> parts = new ArrayList<>();
    parts.add(part(instance, neighbor(peer), unnumbered, lines, checksum, password));
    parts.addAll(liveSettings(peer, instance, extra));
    parts.add(setting(List.of(instance), lines.get(lines.size() - 1)));
    return parts;
  }

  /**
   * Returns those lines of a neighbor whose change requires a new session, both Herald's own and
   * those from {@code bgpextras}.
   */
  private static List<String> sessionLines(Part neighbor, ExtraConfiguration extra) {
    ConfigLines own = ConfigLines.of(List.of(neighbor));
    return Stream.concat(
            neighbor.lines().stream().filter(PeerRendering::isSessionSetting),
            extra.parts.stream()
                .filter(part -> part.isWithin(neighbor) && isSessionSetting(part.firstLine()))
                .filter(part -> !own.has(part) || part.firstLine().endsWith(" shutdown"))
                .sorted(Comparator.comparing(ExtraConfiguration::subject))
                .map(
                    part ->
                        ConfigLines.context(part.path()) + ConfigLines.normalize(part.firstLine())))
        .toList();
  }

  static boolean isSessionSetting(String line) {
    return SESSION_SETTING.matcher(ConfigLines.normalize(line)).matches();
  }

  /**
   * Returns a neighbor's settings that can change while its session stays up, such as its route
   * maps and its BFD profile. A setting that a {@code bgpextras} line overrides is left out,
   * because Herald would otherwise keep switching between the two values.
   */
  private static List<Part> liveSettings(BgpPeer peer, String instance, ExtraConfiguration extra) {
    String prefix = "neighbor " + neighbor(peer) + " ";
    List<Part> parts = new ArrayList<>();
    BiConsumer<String, Part> addUnless =
        (override, part) -> {
          if (!extra.overrides(part.path(), Pattern.quote(prefix) + override)) {
            parts.add(part);
          }
        };
    addUnless.accept("timers connect.*", setting(List.of(instance), prefix + connectTimer(peer)));
    for (IpFamily family : families(peer)) {
      List<String> path = List.of(instance, FrrNames.addressFamily(family));
      if (acceptsRoutes(peer, family, extra)) {
        addUnless.accept(KEEP_RECEIVED, setting(path, prefix + KEEP_RECEIVED));
      }
      addUnless.accept(
          "route-map \\S+ in", setting(path, prefix + "route-map " + inbound(peer, extra) + " in"));
      addUnless.accept(
          "route-map \\S+ out",
          setting(path, prefix + "route-map " + FrrNames.outbound(peer.name()) + " out"));
    }
    peer.bfdProfile()
        .map(profile -> bfd(instance, neighbor(peer), FrrNames.bfdProfile(profile)))
        .ifPresent(part -> addUnless.accept("bfd profile.*", part));
    return parts;
  }

  private static boolean acceptsRoutes(BgpPeer peer, IpFamily family, ExtraConfiguration extra) {
    List<String> path =
        List.of(FrrNames.instance(peer.myAsn(), peer.vrf()), FrrNames.addressFamily(family));
    return !inbound(peer, extra).equals(FrrNames.INBOUND)
        || extra.overrides(
            path, "neighbor " + Pattern.quote(neighbor(peer)) + " route-map \\S+ in");
  }

  private static Part setting(List<String> path, String line) {
    return new Part(Part.Kind.SETTING, path + line, path, List.of(line), List.of(), line);
  }

  /** Returns the lines that turn BFD on for a neighbor, with one of Herald's BFD profiles. */
  static Part bfd(String instance, String neighbor, String profile) {
    String line = "neighbor " + neighbor + " bfd";
    return new Part(
        Part.Kind.BFD,
        instance + " " + line,
        List.of(instance),
        List.of(line, line + " profile " + profile),
        List.of("no " + line),
        profile);
  }

  private static String connectTimer(BgpPeer peer) {
    return "timers connect " + peer.connectTime().orElse(CONNECT_TIME).toSeconds();
  }

  /**
   * Returns the commands that create the peer's neighbor in FRR. The last one sets a description
   * with a checksum of the settings. Keep these commands stable: after a downgrade, an earlier
   * release resets the session unless it computes the same checksum.
   */
  private static List<String> lines(BgpPeer peer, ExtraConfiguration extra) {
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
      lines.add(FrrNames.addressFamily(family));
      if (families(peer).contains(family)) {
        lines.add(prefix + "activate");
        lines.add(prefix + "send-community all");
        lines.add(prefix + "route-map " + inbound(peer, extra) + " in");
        lines.add(prefix + "route-map " + FrrNames.outbound(peer.name()) + " out");
      } else {
        lines.add("no " + prefix + "activate");
      }
      lines.add("exit-address-family");
    }
    // Give the neighbor a temporary description right after its first line. If the speaker dies
    // midway, the next one then recognizes the incomplete neighbor as Herald's.
    String description = prefix + "description " + FrrNames.HERALD + " ";
    String identity = FrrNames.checksum(String.join("\n", lines)) + " " + peer.name();
    lines.add(1, description + UNFINISHED);
    String password = password(peer);
    if (!password.isEmpty()) {
      lines.add(2, prefix + "password " + password);
    }
    lines.add("no " + prefix + "shutdown");
    lines.add(description + identity);
    return lines;
  }

  /**
   * Returns the neighbor as Herald would read it from FRR if it had no {@linkplain OwnershipMarkers
   * ownership marker}. The checksum is then the one in the neighbor's description.
   */
  static Part withoutMarker(Part neighbor) {
    String description = neighbor.lines().get(neighbor.lines().size() - 1);
    return neighbor.withChecksum(description.replaceFirst(".*? description \\S+ ", ""));
  }

  /**
   * Returns the {@link Part} for one of Herald's neighbors.
   *
   * @param checksum a checksum of the settings whose change requires a new session, except the
   *     password
   * @param password the session's password, or an empty string
   */
  static Part part(
      String instance,
      String neighbor,
      boolean unnumbered,
      List<String> lines,
      String checksum,
      String password) {
    return new Part(
        Part.Kind.NEIGHBOR,
        key(instance, neighbor),
        List.of(instance),
        lines,
        List.of("no neighbor " + neighbor + (unnumbered ? " interface" : "")),
        checksum + "\n" + password);
  }

  static String key(String instance, String neighbor) {
    return instance + " neighbor " + neighbor;
  }

  /**
   * Returns the name of the peer's inbound route map. As with MetalLB, this is {@code ADDRESS-in}
   * if {@code bgpextras} defines that route map, and otherwise Herald's map that denies all routes.
   * If FRR rejects the user's definition, the neighbor refers to a missing map, and FRR denies all
   * routes too.
   */
  private static String inbound(BgpPeer peer, ExtraConfiguration extra) {
    String name = neighbor(peer) + (peer.vrf().isEmpty() ? "" : "-" + peer.vrf()) + "-in";
    return extra.definesRouteMap(name) ? name : FrrNames.INBOUND;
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
    settings.add(connectTimer(peer));
    peer.sourceAddress().ifPresent(address -> settings.add("update-source " + address));
    if (!isInternal(peer) && peer.neighbor() instanceof Neighbor.At at) {
      if (peer.ebgpMultiHop()) {
        settings.add("ebgp-multihop");
      } else if (!at.address().isIpv4()) {
        // Do not require an IPv6 neighbor to be in a connected subnet. A node whose address is a
        // /128 has no subnet that contains the neighbor.
        settings.add("disable-connected-check");
      }
    }
    // Disable graceful restart explicitly unless the peer enables it. By default FRR advertises
    // helper mode, which some routers mistake for the full capability. They would then keep a dead
    // node's routes for two minutes.
    settings.add(peer.gracefulRestart() ? "graceful-restart" : "graceful-restart-disable");
    peer.bfdProfile()
        .ifPresent(
            profile -> {
              settings.add("bfd");
              settings.add("bfd profile " + FrrNames.bfdProfile(profile));
            });
    return settings;
  }

  /** Returns FRR's name for the neighbor: an address or an interface. */
  static String neighbor(BgpPeer peer) {
    return peer.neighbor() instanceof Neighbor.At at
        ? at.address().toString()
        : ((Neighbor.Through) peer.neighbor()).name();
  }

  static Set<IpFamily> families(BgpPeer peer) {
    return peer.neighbor() instanceof Neighbor.At at && !peer.dualStackAddressFamily()
        ? EnumSet.of(at.address().family())
        : EnumSet.allOf(IpFamily.class);
  }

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
