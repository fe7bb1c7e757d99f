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

/** Renders one BGP peer as an FRR neighbor. */
final class PeerRendering {

  /** FRR's default of 180 s would keep a dead node's routes for twice as long. */
  private static final Duration HOLD_TIME = Duration.ofSeconds(90);

  /** With FRR's default, a restarted router could be without routes for 120 s. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(10);

  /** Matches the settings of a neighbor that take effect only in a new session. */
  private static final Pattern SESSION_SETTING =
      Pattern.compile(
          "(no )?neighbor \\S+ (remote-as|interface|local-as|local-role|port|timers \\d+|update-source"
              + "|ebgp-multihop|ttl-security|disable-connected-check|enforce-multihop|tcp-mss|password"
              + "|graceful-restart\\S*|activate|peer-group|passive|shutdown|\\S*capability\\S*"
              + "|\\S*addpath\\S*|route-\\S+-client|extended-optional-parameters)( .*)?");

  /**
   * Keeps a copy of the received routes, so that a changed filter applies to them. A router with
   * FRR 8.4 ignores requests to send them again unless the session has graceful restart. For the
   * same reason, only a new session fills the copy.
   */
  private static final String KEEP_RECEIVED = "soft-reconfiguration inbound";

  /** The description of a neighbor while it is being created. */
  static final String UNFINISHED = "unfinished";

  private PeerRendering() {}

  /** Returns the neighbor, followed by those of its settings that can change without a reset. */
  static List<Part> render(BgpPeer peer, ExtraConfiguration extra) {
    String instance = Markers.instance(peer.myAsn(), peer.vrf());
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
    String checksum = Markers.checksum(String.join("\n", session));
    List<Part> parts = new ArrayList<>();
    parts.add(part(instance, neighbor(peer), unnumbered, lines, checksum, password));
    parts.addAll(liveSettings(peer, instance, extra));
    parts.add(setting(List.of(instance), lines.get(lines.size() - 1)));
    return parts;
  }

  /** Returns Herald's and the extra lines whose change needs a new session. */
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

  /** A setting that an extra line overrides is left out, so that the two do not alternate. */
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
      List<String> path = List.of(instance, Markers.addressFamily(family));
      if (acceptsRoutes(peer, family, extra)) {
        addUnless.accept(KEEP_RECEIVED, setting(path, prefix + KEEP_RECEIVED));
      }
      addUnless.accept(
          "route-map \\S+ in", setting(path, prefix + "route-map " + inbound(peer, extra) + " in"));
      addUnless.accept(
          "route-map \\S+ out",
          setting(path, prefix + "route-map " + Markers.outbound(peer.name()) + " out"));
    }
    peer.bfdProfile()
        .map(profile -> bfd(instance, neighbor(peer), Markers.bfdProfile(profile)))
        .ifPresent(part -> addUnless.accept("bfd profile.*", part));
    return parts;
  }

  private static boolean acceptsRoutes(BgpPeer peer, IpFamily family, ExtraConfiguration extra) {
    List<String> path =
        List.of(Markers.instance(peer.myAsn(), peer.vrf()), Markers.addressFamily(family));
    return !inbound(peer, extra).equals(Markers.INBOUND)
        || extra.overrides(
            path, "neighbor " + Pattern.quote(neighbor(peer)) + " route-map \\S+ in");
  }

  private static Part setting(List<String> path, String line) {
    return new Part(Part.Kind.SETTING, path + line, path, List.of(line), List.of(), line);
  }

  /** Returns the part that makes a neighbor use one of Herald's BFD profiles. */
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
   * Earlier releases recreate a neighbor unless its description has the checksum of these lines.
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
    lines.add(1, description + UNFINISHED);
    String password = password(peer);
    if (!password.isEmpty()) {
      lines.add(2, prefix + "password " + password);
    }
    lines.add("no " + prefix + "shutdown");
    lines.add(description + identity);
    return lines;
  }

  /** Returns the neighbor as it is read from FRR if an earlier release has created it. */
  static Part withoutReceipt(Part neighbor) {
    String description = neighbor.lines().get(neighbor.lines().size() - 1);
    return neighbor.withChecksum(description.replaceFirst(".*? description \\S+ ", ""));
  }

  /**
   * Returns the part for one of Herald's neighbors.
   *
   * @param checksum stands for the settings of its session, except the password
   * @param password empty if there is none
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
    settings.add(connectTimer(peer));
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
