package io.herald.bgp;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Tells BGP neighbors that BFD is being turned off on purpose, with the BFD state AdminDown (RFC
 * 5882, 3.2). If Herald only removed the line {@code neighbor X bfd}, FRR would signal a BFD
 * failure, and the neighbor would reset the BGP session.
 */
final class BfdShutdown {
  /**
   * The name of a temporary BFD profile that shuts its sessions down. It cannot clash with a
   * BFDProfile, because Kubernetes names do not begin with a hyphen. Herald removes it afterwards,
   * like every unused profile.
   */
  private static final String PROFILE = FrrNames.bfdProfile("-off");

  /**
   * The time to wait after a neighbor's BFD profile has changed, so that bgpd can pass the change
   * through zebra to bfdd.
   */
  private static final Duration DELAY = Duration.ofMillis(500);

  private BfdShutdown() {}

  /** Returns whether removing this piece of configuration turns BFD off for a neighbor. */
  static boolean isNeededBefore(Part removed) {
    return removed.removal().stream()
        .anyMatch(line -> line.startsWith("no neighbor ") && line.endsWith(" bfd"));
  }

  /**
   * Shuts down BFD sessions by switching their neighbors to a profile with {@code shutdown}, and
   * then blocks for {@link #DELAY} while that takes effect.
   *
   * @param uses the {@code neighbor X bfd} lines that are about to be removed
   */
  static void announce(List<Part> uses, VtyClient bgpd, VtyClient bfdd) throws IOException {
    bfdd.configure(List.of("bfd", "profile " + PROFILE, "shutdown"));
    for (Part use : uses) {
      bgpd.configure(List.of(use.path().get(0), use.firstLine() + " profile " + PROFILE));
    }
    Withdrawal.pause(DELAY);
  }
}
