package io.herald.bgp;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Records in FRR's own configuration what Herald has applied, so that a restarted speaker can tell
 * which lines are Herald's and whether they are up to date. The lines alone do not show this,
 * because FRR rewords some of them.
 *
 * <p>An ownership marker is the description of a route map that nothing uses. Each {@code
 * bgpextras} line has a marker that names the line, and each neighbor has one with a checksum of
 * its session settings.
 */
final class OwnershipMarkers {
  private static final String EXTRA = "route-map " + FrrNames.HERALD + "-extra-";

  /**
   * The prefix of the ownership markers of {@code bgpextras} lines for bfdd. It differs from {@link
   * #EXTRA} so that a marker shows to which daemon its line belongs.
   */
  private static final String EXTRA_BFD = "route-map " + FrrNames.HERALD + "-bfd-extra-";

  private static final String SESSION = "route-map " + FrrNames.HERALD + "-session-";
  private static final String DESCRIPTION = "description ";

  private OwnershipMarkers() {}

  /**
   * Returns the first line of the route map that holds the ownership marker of a neighbor or a
   * {@code bgpextras} line. Returns empty for other kinds of configuration, which have no marker.
   */
  static Optional<String> header(Part part) {
    return switch (part.kind()) {
      case EXTRA -> header(EXTRA, ExtraConfiguration.place(part));
      case EXTRA_BFD -> header(EXTRA_BFD, ExtraConfiguration.place(part));
      case NEIGHBOR -> header(SESSION, part.key());
      default -> Optional.empty();
    };
  }

  private static Optional<String> header(String prefix, String name) {
    return Optional.of(prefix + FrrNames.checksum(name) + " deny 1");
  }

  /**
   * Returns the bgpd commands that create the ownership marker of a neighbor or a {@code bgpextras}
   * line. They contain no password.
   */
  static List<String> lines(Part part) {
    String text =
        part.kind().isExtra()
            ? part.identity() + " " + ExtraConfiguration.place(part)
            : part.checksum();
    return header(part).map(header -> List.of(header, DESCRIPTION + text)).orElse(List.of());
  }

  static boolean isForExtra(String header) {
    return header.startsWith(EXTRA) || header.startsWith(EXTRA_BFD);
  }

  /**
   * Returns the text of an ownership marker, which is the {@code description} among the lines of
   * its route map entry.
   */
  static Optional<String> text(Collection<String> body) {
    return body.stream()
        .filter(line -> line.startsWith(DESCRIPTION))
        .map(line -> line.substring(DESCRIPTION.length()))
        .findFirst();
  }
}
