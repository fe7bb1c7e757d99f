package io.herald.model.report;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Optional;

/** Derives a {@link PodReach} from the probes of one Service through one node. Not thread-safe. */
public final class ReachHistory {
  /** The number of probes that a bad result needs. */
  public static final int WINDOW = 10;

  /** A Service that has died stops being a reference before any node has a bad result for it. */
  private static final int RECENT = WINDOW / 2;

  /** One miss is ordinary packet loss, so it neither begins nor ends a bad result. */
  private static final int MISSES_TO_BEGIN = 2;

  private static final int MISSES_TO_CONTINUE = 1;

  private enum Probe {
    MISSED,
    LOCAL,
    REMOTE
  }

  /** The latest probe comes first. */
  private final Deque<Probe> window = new ArrayDeque<>();

  private boolean lossy;

  /** Records an answer, from a pod on another node or on the probed one. */
  public void answered(boolean fromOtherNode) {
    add(fromOtherNode ? Probe.REMOTE : Probe.LOCAL);
  }

  public void missed() {
    add(Probe.MISSED);
  }

  private void add(Probe probe) {
    window.addFirst(probe);
    if (window.size() > WINDOW) {
      window.removeLast();
    }
    lossy =
        window.size() == WINDOW
            && !window.contains(Probe.REMOTE)
            && misses() >= (lossy ? MISSES_TO_CONTINUE : MISSES_TO_BEGIN);
  }

  private int misses() {
    return Collections.frequency(window, Probe.MISSED);
  }

  /** The result, unless the probes are inconclusive. */
  public Optional<PodReach> reach() {
    if (lossy) {
      return Optional.of(misses() == WINDOW ? PodReach.SILENT : PodReach.LOCAL_ONLY);
    } else if (window.stream().limit(RECENT).allMatch(Probe.MISSED::equals)) {
      return Optional.empty();
    } else if (window.contains(Probe.REMOTE)) {
      return Optional.of(PodReach.REMOTE);
    }
    return misses() < MISSES_TO_BEGIN ? Optional.of(PodReach.LOCAL) : Optional.empty();
  }
}
