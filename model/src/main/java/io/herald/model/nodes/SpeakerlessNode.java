package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import java.time.Duration;

/**
 * The state of a node that runs no speaker. Such a node sends no heartbeats, so speakers probe it
 * by TCP to find out whether it is alive.
 *
 * @param since the value of {@link System#nanoTime} at which the current run of answered or of
 *     missed probes began
 * @param watched whether this speaker keeps probing the node. If not, the status may be outdated
 */
public record SpeakerlessNode(IpAddress address, Status status, long since, boolean watched) {
  /** The result of this speaker's TCP probes of a node that runs no speaker. */
  public enum Status {
    UNTRIED,
    NEVER_REACHED,
    ANSWERS,
    /**
     * The node answered earlier, but missed the latest probe. It does not count as silent yet,
     * because a single lost packet must not start a vote on whether the node is dead.
     */
    MISSED_ONCE,
    SILENT
  }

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

  /** Returns whether the node has ever answered a probe from this speaker. */
  public boolean wasReached() {
    return wasTried() && status != Status.NEVER_REACHED;
  }

  public boolean answers() {
    return status == Status.ANSWERS;
  }

  public boolean isSilent() {
    return status == Status.SILENT;
  }

  /**
   * Returns whether the node was recently alive at the moment {@code at}: it has answered a probe
   * at some point, and it either is not silent or has been silent for less than {@code time}.
   */
  public boolean answeredWithin(Duration time, long at) {
    return wasReached() && (!isSilent() || at - since < time.toNanos());
  }
}
