package io.herald.speaker.simulation;

/**
 * A period in which a machine really had a fault. Verdicts read these records, and never what
 * Herald believes.
 *
 * @param until the end, or {@link #LASTING} while the fault lasts
 */
public record FaultPeriod(Kind kind, long from, long until) {
  public static final long LASTING = Long.MAX_VALUE;

  /** The faults of a machine. */
  public enum Kind {
    /** The machine has no power. */
    OFF,
    /** The network drops all frames from and to the machine, which keeps running. */
    SILENT,
    /** The kernel answers and forwards, but no process runs: no speaker, kubelet or pod. */
    HUNG,
    /** The interface that addresses are announced on has no carrier. */
    NO_CARRIER,
    /** The kernel forwards no packets. The node's own connections still work. */
    NOT_FORWARDING,
    /** A firewall drops the probes of the forwarding check, and nothing else. */
    DROPS_PROBES,
    /** The network drops the frames between the machine and at least one other machine. */
    CUT,
    /** The speaker's process is paused or not running. */
    NO_SPEAKER
  }

  public boolean lasts() {
    return until == LASTING;
  }

  /** Returns how much of this outage lies between two times. */
  public long overlap(long start, long end) {
    return Math.max(0, Math.min(until, end) - Math.max(from, start));
  }
}
