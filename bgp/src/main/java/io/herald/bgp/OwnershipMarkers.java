package io.herald.bgp;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * FRR outlives the speaker, and rewords what it is sent. So Herald notes what it has applied in the
 * descriptions of unused route maps: each extra line, and a checksum of each session's settings.
 */
final class OwnershipMarkers {
  private static final String EXTRA = "route-map " + Markers.HERALD + "-extra-";

  /** Earlier releases know only the prefix above, and delete the others as unused route maps. */
  private static final String EXTRA_BFD = "route-map " + Markers.HERALD + "-bfd-extra-";

  private static final String SESSION = "route-map " + Markers.HERALD + "-session-";
  private static final String DESCRIPTION = "description ";

  private OwnershipMarkers() {}

  /** Returns the route map entry for a part, if it needs one. */
  static Optional<String> header(Part part) {
    return switch (part.kind()) {
      case EXTRA -> header(EXTRA, ExtraConfiguration.place(part));
      case EXTRA_BFD -> header(EXTRA_BFD, ExtraConfiguration.place(part));
      case NEIGHBOR -> header(SESSION, part.key());
      default -> Optional.empty();
    };
  }

  private static Optional<String> header(String prefix, String name) {
    return Optional.of(prefix + Markers.checksum(name) + " deny 1");
  }

  /** Returns the commands for bgpd that note the part. They contain no password. */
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

  /** Returns the note in the body of a route map entry. */
  static Optional<String> text(Collection<String> body) {
    return body.stream()
        .filter(line -> line.startsWith(DESCRIPTION))
        .map(line -> line.substring(DESCRIPTION.length()))
        .findFirst();
  }
}
