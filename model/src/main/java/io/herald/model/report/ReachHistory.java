package io.herald.model.report;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the results of the last {@link #WINDOW} probes of one Service through one node, and
 * classifies them as a {@link PodReach}.
 */
public final class ReachHistory {
  /**
   * The number of recent probes that are kept. A node is found to lose probes only after this many
   * have been sent.
   */
  public static final int WINDOW = 10;

  /**
   * The number of consecutive missed probes after which a node no longer counts as reaching a
   * Service's pods, and has no result. Counting as losing probes takes longer, a full {@link
   * #WINDOW}. If a Service dies, no node thus counts as losing probes while another still counts as
   * reaching the pods.
   */
  private static final int RECENT = WINDOW / 2;

  /**
   * The number of unanswered TCP probes, among the last {@link #WINDOW} that were sent to the
   * Service through the node, at which the node counts as losing probes. That state suggests that
   * the node cannot reach the pods on other nodes, whereas a single miss is ordinary packet loss.
   * The state lasts until the window holds no miss, or until a pod on another node answers, which
   * proves that the node does reach such pods.
   */
  private static final int MISSES_TO_BEGIN = 2;

  private static final int MISSES_TO_CONTINUE = 1;

  private enum Probe {
    MISSED,
    LOCAL,
    REMOTE
  }

  /** The history before the first probe. */
  public static final ReachHistory EMPTY = new ReachHistory(List.of(), false);

  /** The results of the most recent probes, with the latest first. */
  private final List<Probe> window;

  private final boolean lossy;

  private ReachHistory(List<Probe> window, boolean wasLossy) {
    this.window = window;
    lossy =
        window.size() == WINDOW
            && !window.contains(Probe.REMOTE)
            && misses() >= (wasLossy ? MISSES_TO_CONTINUE : MISSES_TO_BEGIN);
  }

  /**
   * Returns the history after a probe was answered, either by a pod on another node or by a pod on
   * the probed node.
   */
  public ReachHistory withAnswer(boolean fromOtherNode) {
    return with(fromOtherNode ? Probe.REMOTE : Probe.LOCAL);
  }

  /** Returns the history after a probe went unanswered. */
  public ReachHistory withMiss() {
    return with(Probe.MISSED);
  }

  private ReachHistory with(Probe probe) {
    return new ReachHistory(
        Stream.concat(Stream.of(probe), window.stream()).limit(WINDOW).toList(), lossy);
  }

  private int misses() {
    return Collections.frequency(window, Probe.MISSED);
  }

  /** Returns which pods answer the recent probes, or empty if the probes are inconclusive. */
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
