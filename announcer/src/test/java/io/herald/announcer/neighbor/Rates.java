package io.herald.announcer.neighbor;

import java.time.Duration;
import java.util.List;

/** Counts packets as a switch with Dynamic ARP Inspection does. */
public final class Rates {

  /** The packets that a port may send within a second. */
  public static final int SWITCH_LIMIT = 15;

  private Rates() {}

  /**
   * Returns the largest number of these ascending times, in nanoseconds, that fall within one
   * second.
   */
  public static int peak(List<Long> times) {
    int most = 0;
    int first = 0;
    for (int last = 0; last < times.size(); last++) {
      while (times.get(last) - times.get(first) >= Duration.ofSeconds(1).toNanos()) {
        first++;
      }
      most = Math.max(most, last - first + 1);
    }
    return most;
  }
}
