package io.herald.bgp;

import java.util.ArrayList;
import java.util.List;

/**
 * A part of FRR's configuration that is added and removed as a whole.
 *
 * @param key identifies the part among those that FRR can hold at the same time
 * @param path the lines that enter its context, such as {@code router bgp 64512}
 * @param lines the commands that create it
 * @param removal the commands that remove it
 * @param identity a fingerprint of the lines, to compare with the running configuration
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

  /** Parts are removed in the reverse of this order, so that none is missing while it is in use. */
  enum Kind {
    BFD_PROFILE(Daemon.BFDD, true),
    POLICY(Daemon.BGPD, false),
    INSTANCE(Daemon.BGPD, true),
    /** Networks precede neighbors, so that a neighbor's first update is complete. */
    NETWORK(Daemon.BGPD, true),
    NEIGHBOR(Daemon.BGPD, false),
    /** A line that every neighbor has, and that can change while its session stays up. */
    SETTING(Daemon.BGPD, true),
    /** A neighbor's use of a BFD profile. */
    BFD(Daemon.BGPD, true),
    EXTRA(Daemon.BGPD, true),
    EXTRA_BFD(Daemon.BFDD, true);

    final Daemon daemon;

    /** Whether new lines overwrite the old ones, so that no removal is needed. */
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

  /** Returns a prefix that a BGP instance originates, tagged by a route map. */
  static Part network(String instance, String family, String prefix, String mark) {
    return new Part(
        Kind.NETWORK,
        instance + " network " + prefix,
        List.of(instance, family),
        List.of("network " + prefix + " route-map " + mark),
        List.of("no network " + prefix),
        mark);
  }

  /** Returns a part that exists in FRR, but whose contents are unknown. */
  static Part unknown(Kind kind, String header, List<String> path) {
    return new Part(kind, header, path, List.of(), List.of("no " + header), UNKNOWN);
  }

  /** Returns this part marked as changed externally, so that it is applied again. */
  Part altered() {
    return new Part(kind, key, path, lines, removal, UNKNOWN);
  }

  /** Returns this part for removal with its neighbor or instance, which needs no command. */
  Part withoutRemoval() {
    return new Part(kind, key, path, lines, List.of(), identity);
  }

  Part withLines(List<String> others) {
    return new Part(kind, key, path, others, removal, identity);
  }

  /** Returns a neighbor's identity without its password. */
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

  /** Returns whether this part belongs to an instance or a neighbor, and so is removed with it. */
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

  /** Omits the lines, which may contain passwords. */
  @Override
  public String toString() {
    return kind + " " + key;
  }
}
