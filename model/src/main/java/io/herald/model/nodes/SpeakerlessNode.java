package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import java.time.Duration;

/**
 * A node that runs no speaker. It sends no hellos, so speakers probe it.
 *
 * @param since when it first answered or first missed a probe, whichever it has done since
 * @param watched whether this speaker keeps probing it; otherwise the status may be outdated
 */
public record SpeakerlessNode(IpAddress address, Status status, long since, boolean watched) {
  /** The result of this speaker's probes. */
  public enum Status {
    UNTRIED,
    NEVER_REACHED,
    ANSWERS,
    /** A single lost packet must not start a vote. */
    MISSED_ONCE,
    SILENT
  }

  /** Returns this node's state after a probe. */
  public SpeakerlessNode afterProbe(boolean answered, long now) {
    Status next = answered ? Status.ANSWERS : afterMiss();
    boolean unchanged = next == status || next == Status.SILENT;
    return new SpeakerlessNode(address, next, unchanged ? since : now, watched);
  }

  private Status afterMiss() {
    return switch (status) {
      case UNTRIED, NEVER_REACHED -> Status.NEVER_REACHED;
      case ANSWERS -> Status.MISSED_ONCE;
      case MISSED_ONCE, SILENT -> Status.SILENT;
    };
  }

  public SpeakerlessNode withWatched(boolean next) {
    return new SpeakerlessNode(address, status, since, next);
  }

  public boolean wasTried() {
    return status != Status.UNTRIED;
  }

  /** Whether it has ever answered this speaker. */
  public boolean wasReached() {
    return wasTried() && status != Status.NEVER_REACHED;
  }

  public boolean answers() {
    return status == Status.ANSWERS;
  }

  public boolean isSilent() {
    return status == Status.SILENT;
  }

  /** Whether it was reached, and had not been silent for this long at the time {@code at}. */
  public boolean answeredWithin(Duration time, long at) {
    return wasReached() && (!isSilent() || at - since < time.toNanos());
  }
}
