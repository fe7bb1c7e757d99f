package io.herald.bgp;

import java.util.ArrayList;
import java.util.List;

/**
 * A piece of FRR's configuration that Herald adds and removes as a whole, such as a neighbor, a
 * route map entry or a {@code network} line.
 *
 * @param key identifies the part: two parts with the same key cannot be in FRR at the same time
 * @param path the lines that enter the part's context, such as {@code router bgp 64512}
 * @param lines the commands that create the part
 * @param removal the commands that remove the part
 * @param identity a fingerprint of the contents. A part is sent again if FRR's copy has another
 *     one.
 */
record Part(
    Kind kind,
    String key,
    List<String> path,
    List<String> lines,
    List<String> removal,
    String identity) {

  private static final String UNKNOWN = "unknown";

  enum Daemon {
    BGPD,
    BFDD
  }

  /**
   * The kinds of FRR configuration, ordered so that each comes before the kinds that use it.
   * Removals run in the reverse order, so that a route map, for example, stays until no neighbor
   * refers to it.
   */
  enum Kind {
    BFD_PROFILE(Daemon.BFDD, true),
    POLICY(Daemon.BGPD, false),
    INSTANCE(Daemon.BGPD, true),
    /**
     * A {@code network} line, which originates a prefix. These lines are created before the
     * neighbors, so that a neighbor's first update contains all routes.
     */
    NETWORK(Daemon.BGPD, true),
    NEIGHBOR(Daemon.BGPD, false),
    /**
     * A neighbor's setting that can change without resetting the session, such as its connect timer
     * or its route maps. It is only ever overwritten, and disappears with the neighbor.
     */
    SETTING(Daemon.BGPD, true),
    /** The lines that turn BFD on for a neighbor and select its BFD profile. */
    BFD(Daemon.BGPD, true),
    EXTRA(Daemon.BGPD, true),
    EXTRA_BFD(Daemon.BFDD, true);

    final Daemon daemon;

    /**
     * True if sending the new lines replaces the old ones in FRR. If false, the old version must be
     * removed first.
     */
    final boolean overwritten;

    Kind(Daemon daemon, boolean overwritten) {
      this.daemon = daemon;
      this.overwritten = overwritten;
    }

    boolean isExtra() {
      return this == EXTRA || this == EXTRA_BFD;
    }
  }

  Part {
    path = List.copyOf(path);
    lines = List.copyOf(lines);
    removal = List.copyOf(removal);
  }

  /** Returns a route map entry whose first line is {@code header}. */
  static Part policy(String header, List<String> body) {
    List<String> lines = new ArrayList<>(List.of(header));
    lines.addAll(body);
    return new Part(
        Kind.POLICY,
        header,
        List.of(),
        lines,
        List.of("no " + header),
        String.join("\n", body.stream().sorted().toList()));
  }

  /**
   * Returns the {@code network} line that makes a BGP instance originate a prefix.
   *
   * @param mark the name of the route map that tags the prefix
   */
  static Part network(String instance, String family, String prefix, String mark) {
    return new Part(
        Kind.NETWORK,
        instance + " network " + prefix,
        List.of(instance, family),
        List.of("network " + prefix + " route-map " + mark),
        List.of("no network " + prefix),
        mark);
  }

  /**
   * Returns a block that exists in FRR, but of which only the first line is known. It differs from
   * every desired block, so it is either sent again or removed.
   */
  static Part unknown(Kind kind, String header, List<String> path) {
    return new Part(kind, header, path, List.of(), List.of("no " + header), UNKNOWN);
  }

  /**
   * Returns a copy that differs from every desired part, so that the next diff sends the lines
   * again. It stands for configuration that somebody else has changed in FRR.
   */
  Part altered() {
    return new Part(kind, key, path, lines, removal, UNKNOWN);
  }

  /**
   * Returns a copy without removal commands, for a {@code bgpextras} line that has been overwritten
   * or disappears with its neighbor or BGP instance. Removing the copy deletes only the line's
   * {@linkplain OwnershipMarkers ownership marker}.
   */
  Part withoutRemoval() {
    return new Part(kind, key, path, lines, List.of(), identity);
  }

  Part withLines(List<String> others) {
    return new Part(kind, key, path, others, removal, identity);
  }

  /**
   * Returns the first line of {@link #identity}. For a neighbor, this is the checksum of its
   * session settings, without the password that follows in the second line.
   */
  String checksum() {
    return identity.lines().findFirst().orElse("");
  }

  Part withChecksum(String other) {
    return new Part(
        kind, key, path, lines, removal, other + identity.substring(checksum().length()));
  }

  String firstLine() {
    return lines.get(0);
  }

  /**
   * Returns whether these lines belong to {@code owner}, a BGP instance or a neighbor, so that FRR
   * deletes them together with it.
   */
  boolean isWithin(Part owner) {
    if (path.isEmpty()) {
      return false;
    }
    return switch (owner.kind) {
      case INSTANCE -> instance().equals(owner.key);
      case NEIGHBOR ->
          (kind == Kind.SETTING || kind == Kind.BFD || kind == Kind.EXTRA)
              && (instance() + " " + ConfigLines.positive(ConfigLines.normalize(firstLine())) + " ")
                  .startsWith(owner.key + " ");
      default -> false;
    };
  }

  private String instance() {
    return kind.isExtra() ? ConfigLines.normalize(path.get(0)) : path.get(0);
  }

  /** Returns the kind and the key, but not the lines, which may contain passwords. */
  @Override
  public String toString() {
    return kind + " " + key;
  }
}
