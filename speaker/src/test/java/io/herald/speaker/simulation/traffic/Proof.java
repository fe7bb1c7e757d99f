package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.speaker.simulation.FaultPeriod;
import io.herald.speaker.simulation.Machine;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Decides from the faults that a machine really had whether Herald could have proof of a failure.
 */
final class Proof {
  /** The time for which a node must fail at once. */
  static final long AT_ONCE = 5000 * MS;

  /** The time for which a pod's node must fail before its TCP connections may be reset. */
  static final long DEAD_NODE = 20_000 * MS;

  /** The period in which failures add up. */
  static final long WINDOW = 60_000 * MS;

  /** The least that counts as about 30 s. */
  private static final long ACCUMULATED = 25_000 * MS;

  /**
   * How much longer a silence can look than it is, because it is measured between heartbeats. A
   * shorter break between two silences may pass unnoticed.
   */
  private static final long RESOLUTION = 150 * MS;

  private static final Set<FaultPeriod.Kind> FAILURES =
      EnumSet.complementOf(EnumSet.of(FaultPeriod.Kind.DROPS_PROBES, FaultPeriod.Kind.NO_SPEAKER));

  private record Period(long from, long until) {}

  private Proof() {}

  /**
   * Returns whether a failure was proven at some time between {@code from} and {@code until}.
   *
   * @param atOnce the duration that proves a single failure
   */
  static boolean existed(List<FaultPeriod> outages, long atOnce, long from, long until) {
    List<Period> periods = failures(outages, until);
    for (Period period : periods) {
      if (period.until() >= from
          && (period.until() - period.from() >= atOnce - RESOLUTION
              || total(periods, period.until() - WINDOW, period.until()) >= ACCUMULATED)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the periods before {@code end} in which the machine had any failure. */
  private static List<Period> failures(List<FaultPeriod> outages, long end) {
    List<Period> periods = new ArrayList<>();
    for (FaultPeriod outage : outages) {
      if (FAILURES.contains(outage.kind()) && outage.from() <= end) {
        Period next = new Period(outage.from(), Math.min(outage.until(), end));
        int last = periods.size() - 1;
        if (last >= 0 && next.from() - periods.get(last).until() < RESOLUTION) {
          Period before = periods.remove(last);
          next = new Period(before.from(), Math.max(before.until(), next.until()));
        }
        periods.add(next);
      }
    }
    return periods;
  }

  private static long total(List<Period> periods, long from, long until) {
    return periods.stream()
        .mapToLong(each -> Math.max(0, Math.min(each.until(), until) - Math.max(each.from(), from)))
        .sum();
  }

  /** Returns whether a machine has a failure now. */
  static boolean fails(Machine machine) {
    for (FaultPeriod.Kind kind : FAILURES) {
      if (machine.has(kind)) {
        return true;
      }
    }
    return false;
  }
}
