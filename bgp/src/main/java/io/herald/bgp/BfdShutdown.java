package io.herald.bgp;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Tells a neighbor that BFD is turned off on purpose (RFC 5882, 3.2). If its line is only removed,
 * FRR signals a failure, and every neighbor resets the BGP session.
 */
final class BfdShutdown {
  /** No BFDProfile has this name. Like every unused profile, it is removed afterwards. */
  private static final String PROFILE = Markers.bfdProfile("-off");

  /** The time for bgpd to pass the profile through zebra to bfdd. */
  private static final Duration DELAY = Duration.ofMillis(500);

  private BfdShutdown() {}

  /** Whether the removal of this part turns BFD off. */
  static boolean isNeededBefore(Part removed) {
    return removed.removal().stream()
        .anyMatch(line -> line.startsWith("no neighbor ") && line.endsWith(" bfd"));
  }

  /** Shuts down the BFD sessions of these parts, and blocks briefly. */
  static void announce(List<Part> uses, VtyClient bgpd, VtyClient bfdd) throws IOException {
    bfdd.configure(List.of("bfd", "profile " + PROFILE, "shutdown"));
    for (Part use : uses) {
      bgpd.configure(List.of(use.path().get(0), use.firstLine() + " profile " + PROFILE));
    }
    Withdrawal.pause(DELAY);
  }
}
