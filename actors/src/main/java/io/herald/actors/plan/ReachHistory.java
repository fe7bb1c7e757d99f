package io.herald.actors.plan;

import java.util.Optional;

/** Derives a {@link PodReach} from the probes of one Service through one node. Not thread-safe. */
public final class ReachHistory {
  /** The number of probes that a bad result needs. */
  public static final int WINDOW = 10;

  private static final int ALL = (1 << WINDOW) - 1;

  /** A Service that has died stops being a reference before any node has a bad result for it. */
  private static final int RECENT = (1 << (WINDOW / 2)) - 1;

  // Each has one bit for each probe in the window, the latest one lowest.
  private int sent;
  private int missed;
  private int remote;

  private boolean lossy;

  /** Records an answer, from a pod on another node or on the probed one. */
  public void answered(boolean fromOtherNode) {
    add(0, fromOtherNode ? 1 : 0);
  }

  public void missed() {
    add(1, 0);
  }

  private void add(int miss, int remoteAnswer) {
    sent = (sent << 1 | 1) & ALL;
    missed = (missed << 1 | miss) & ALL;
    remote = (remote << 1 | remoteAnswer) & ALL;
    // One miss is ordinary packet loss, so it neither begins nor ends this state.
    lossy = sent == ALL && remote == 0 && Integer.bitCount(missed) >= (lossy ? 1 : 2);
  }

  /** The result, unless the probes are inconclusive. */
  public Optional<PodReach> reach() {
    if (lossy) {
      return Optional.of(missed == ALL ? PodReach.SILENT : PodReach.LOCAL_ONLY);
    }
    if ((sent & ~missed & RECENT) == 0) {
      return Optional.empty();
    }
    if (remote != 0) {
      return Optional.of(PodReach.REMOTE);
    }
    return Optional.of(PodReach.LOCAL).filter(unused -> Integer.bitCount(missed) < 2);
  }
}
