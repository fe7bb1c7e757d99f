package io.herald.allocator;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides when the allocator gives up the Lease because it has no TCP connection to most of the
 * running speakers. Its plans do not reach them, and they could never acquire a Lease that it keeps
 * renewing.
 *
 * <p>If the port is blocked between all speakers, no other allocator does better. Each further
 * attempt therefore waits four times as long as the previous one. Not thread-safe; times are those
 * of {@link System#nanoTime}.
 */
public final class BlockedMesh {
  /**
   * How long the speaker leaves the Lease to the others. They contend already, so this can be
   * short.
   */
  public static final Duration STEP_DOWN_TIME = Duration.ofSeconds(15);

  private static final Duration FIRST_WAIT = Duration.ofSeconds(5);
  private static final int WAIT_FACTOR = 4;

  private Duration wait = FIRST_WAIT;
  private OptionalLong since = OptionalLong.empty();

  /**
   * Returns whether this speaker should give up the Lease now.
   *
   * @param connected the number of members that Akka reaches, including this one
   * @param blocked the number of members that Akka does not reach, although their UDP heartbeats
   *     arrive
   */
  public boolean shouldStepDown(boolean holdsLease, long connected, long blocked, long now) {
    if (blocked <= connected) {
      wait = FIRST_WAIT;
    }
    if (blocked <= connected || !holdsLease) {
      since = OptionalLong.empty();
      return false;
    }
    since = OptionalLong.of(since.orElse(now));
    if (now - since.getAsLong() < wait.toNanos()) {
      return false;
    }
    since = OptionalLong.empty();
    wait = wait.multipliedBy(WAIT_FACTOR);
    return true;
  }
}
